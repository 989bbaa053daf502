#include "host/node/loopback_key.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "shoal/base/trusted_path.hpp"

namespace shoal::node {
namespace {

// The file appears atomically, so a host that loses the race reads the winner's key.
Result<void> create_key_file(const std::filesystem::path& file) {
  if (!file.is_absolute()) return error(ErrorCode::not_found, "user {} has no home directory", ::geteuid());
  if (::access(file.c_str(), F_OK) == 0) return success();
  if (::mkdir(file.parent_path().c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    const std::string reason = std::generic_category().message(errno);
    return error(ErrorCode::failed, "{} cannot be created: {}", file.parent_path().string(), reason);
  }
  Result<void> written = transport::write_key_pair(file, transport::generate_key_pair());
  if (!written && written.error().code == ErrorCode::already_exists) return success();
  return written;
}

}  // namespace

std::filesystem::path home_directory() {
  const char* const variable = std::getenv("HOME");
  const char* const named = variable == nullptr ? "" : variable;
  struct stat status {};
  if (::stat(named, &status) == 0 && status.st_uid == ::geteuid()) return named;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(::geteuid(), &entry, strings.data(), strings.size(), &found);
  return found == nullptr ? named : found->pw_dir;
}

Result<transport::SharedKey> loopback_key(const std::filesystem::path& home) {
  const std::filesystem::path file = home / ".shoal" / "loopback.key";
  if (const Result<void> created = create_key_file(file); !created) {
    return error(ErrorCode::bad_config,
                 "the cluster's key needs a writable home directory, but {}: set HOME to a directory of this "
                 "user, the same for all hosts, or set cluster.key_file and cluster.allow_list",
                 created.error().message);
  }
  if (const Result<void> trusted = check_trusted_path(file); !trusted) {
    return error(ErrorCode::bad_config, "the cluster's key {} is refused: {}", file.string(),
                 trusted.error().message);
  }
  const Result<transport::KeyPair> pair = transport::read_key_pair(file);
  if (!pair) {
    return error(ErrorCode::bad_config,
                 "the cluster's key: {}; for a new key, stop this user's hosts and delete the file",
                 pair.error().message);
  }
  return transport::SharedKey{pair.value().secret_key, file,
                              [] { return cluster::active_version() >= loopback_key_version; }};
}

}  // namespace shoal::node
