#include "host/process/data_directory.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <spdlog/spdlog.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/process/problems.hpp"
#include "host/process/random_number.hpp"
#include "host/process/state_file.hpp"
#include "journal/file/posix_storage.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/numbers.hpp"
#include "shoal/base/shell_word.hpp"
#include "shoal/base/trusted_path.hpp"

namespace shoal::process {

namespace {

namespace fs = std::filesystem;

constexpr const char* lock_name = "lock";
constexpr const char* deployments_name = "deployments";
constexpr const char* revisions_name = "revisions";

fs::path or_default(const fs::path& configured, const config::Config& config, const char* name) {
  return configured.empty() ? config.node.data_dir / name : configured;
}

// Returns the path if it exists, and otherwise its nearest existing ancestor.
fs::path nearest_that_exists(const fs::path& path) {
  std::error_code failed;
  fs::path there = fs::absolute(path, failed);
  while (!fs::exists(there, failed) && there.has_relative_path()) there = there.parent_path();
  return there;
}

bool contains(const fs::path& outer, const fs::path& inner) {
  std::error_code failed;
  const fs::path rest = fs::relative(inner, outer, failed);
  return !rest.empty() && *rest.begin() != "..";
}

// Operators are told that the state store is a cache, whose directory they may delete.
Result<void> check_store_is_apart(const config::Config& config) {
  const fs::path store = state_store_directory(config);
  const bool has_journal = config.journal.log == "file" && contains(store, journal_directory(config));
  if (!has_journal && !contains(store, config.node.data_dir)) return success();
  return error(ErrorCode::bad_config,
               "journal.state_store_directory {} contains {}, which would be lost if the state store were "
               "deleted: give the state store a directory of its own",
               store.string(), has_journal ? "the journal" : "node.data_dir");
}

Result<void> check_directory(const std::string& key, const fs::path& directory) {
  const std::string named = key + " " + directory.string();
  const fs::path there = nearest_that_exists(directory);
  std::error_code failed;
  if (!fs::is_directory(there, failed)) {
    return error(ErrorCode::bad_config, "{} cannot be created: {} is not a directory: choose another path",
                 named, there.string());
  }
  // The lock file is checked too, because a host run by another user may have left it behind.
  for (const fs::path& written : {there, nearest_that_exists(directory / lock_name)}) {
    if (::access(written.c_str(), fs::is_directory(written, failed) ? W_OK | X_OK : W_OK) == 0) continue;
    return error(ErrorCode::bad_config,
                 "{} cannot be written: {}: {}: give user {} write permission, or choose another directory",
                 named, written.string(), std::strerror(errno), ::geteuid());
  }
  return success();
}

// Deletes the temporary files of a host that was killed in `replace_file`.
void remove_unfinished_files(const fs::path& directory) {
  std::error_code ignored;
  for (fs::directory_iterator at(directory, ignored), end; at != end; at.increment(ignored)) {
    if (at->path().filename().native().find(unfinished_file_mark) != std::string::npos)
      fs::remove(at->path(), ignored);
  }
}

}  // namespace

fs::path seek_file(const config::Config& config, const std::string& source) {
  return config.node.data_dir / ("seek-" + source);
}

fs::path local_token_file(const config::Config& config, const std::string& port) {
  return config.node.data_dir / (port + ".token");
}

fs::path module_cache_directory(const config::Config& config) { return config.node.data_dir / "cache"; }

fs::path module_copies_directory(const config::Config& config) { return config.node.data_dir / "modules"; }

fs::path deployments_directory(const config::Config& config) {
  return config.node.data_dir / deployments_name;
}

fs::path crashed_modules_file(const config::Config& config) {
  return config.node.data_dir / "crashed-modules";
}

fs::path crashes_file(const config::Config& config) { return config.node.data_dir / "crashes"; }

fs::path paused_sources_file(const config::Config& config) { return config.node.data_dir / "paused-sources"; }

fs::path revisions_directory(const config::HostConfig& config) {
  return config.node.data_dir / revisions_name;
}

fs::path journal_directory(const config::Config& config) {
  return or_default(config.journal.directory, config, "journal");
}

fs::path state_store_directory(const config::Config& config) {
  return or_default(config.journal.state_store_directory, config, "state-store");
}

// Release 0.2 did not write the file atomically, so a crash or a full disk may have left it empty.
Result<std::string> data_directory_id(const config::Config& config) {
  const fs::path file = config.node.data_dir / "id";
  std::string id;
  SHOAL_TRYV(read_state_lines(
      file, "a host with a new node.name first waits for its former claim on the journal to expire",
      [&id](const std::string& line) {
        return std::exchange(id, line).empty() && parse_number<std::uint64_t>(line);
      }));
  if (!id.empty()) return id;
  id = std::to_string(random_number());
  if (const Result<void> written = replace_file(file, id + '\n'); !written)
    spdlog::warn("{}: check its disk", written.error().message);
  return id;
}

// If the data directory is not writable, its subdirectories are not reported separately.
Result<void> check_directories(const config::Config& config) {
  const Result<void> own = check_directory("node.data_dir", config.node.data_dir);
  Problems problems;
  problems.add(own);
  if (needs_journal(config) && config.journal.log == "file") {
    const fs::path journal = journal_directory(config);
    if (own || !config.journal.directory.empty()) problems.add(check_directory("journal.directory", journal));
    const auto local = journal::check_file_system(nearest_that_exists(journal));
    if (!local) problems.add(fmt::format("journal.directory: {}", local.error().message));
  }
  const fs::path& store = config.journal.state_store_directory;
  if (needs_journal(config) && config.journal.state_store == "rocksdb" && (own || !store.empty()))
    problems.add(check_directory("journal.state_store_directory", state_store_directory(config)));
  if (needs_journal(config) && config.journal.state_store == "rocksdb")
    problems.add(check_store_is_apart(config));
  return problems.result();
}

void create_private_files() { ::umask(S_IRWXG | S_IRWXO); }

// The default locations of the journal and the state store are protected by the data directory.
std::vector<std::string> permission_warnings(const config::Config& config) {
  std::vector<std::string> warnings;
  for (const auto& [key, directory] :
       {std::pair{"node.data_dir", config.node.data_dir},
        {"journal.directory", config.journal.directory},
        {"journal.state_store_directory", config.journal.state_store_directory}}) {
    struct stat status {};
    if (::stat(directory.c_str(), &status) != 0 || (status.st_mode & (S_IRWXG | S_IRWXO)) == 0) continue;
    warnings.push_back(fmt::format("{} {} is accessible to other users (mode {:04o}): run 'chmod 700 {}'",
                                   key, directory.string(), status.st_mode & ALLPERMS,
                                   shell_word(directory.string())));
  }
  for (const fs::path& file : {config.ingress.certificate_file, config.ingress.key_file}) {
    if (const auto checked = check_not_world_writable(file); !checked)
      warnings.push_back(checked.error().message);
  }
  return warnings;
}

Result<DataDirectory> DataDirectory::lock(const fs::path& path) {
  std::error_code failed;
  fs::create_directories(path, failed);
  if (failed) {
    return error(ErrorCode::failed, "node.data_dir {} cannot be created: {}", path.string(),
                 failed.message());
  }
  const fs::path lock_path = path / lock_name;
  const int fd = open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) {
    return error(ErrorCode::bad_config,
                 "node.data_dir: {} cannot be opened: {}: if no host uses the directory, remove the file, "
                 "which holds no data",
                 lock_path.string(), std::strerror(errno));
  }
  if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
    close(fd);
    return error(ErrorCode::already_exists,
                 "node.data_dir {} is in use by another host: stop it or choose another directory",
                 path.string());
  }
  for (const char* name : {".", deployments_name, revisions_name}) remove_unfinished_files(path / name);
  return DataDirectory(fd);
}

// A line of /proc/locks looks like "1: FLOCK  ADVISORY  WRITE 4711 fe:00:1234 0 EOF", where 1234 is the inode
// number. See proc_locks(5).
bool DataDirectory::is_locked(const fs::path& path) {
  struct stat file {};
  if (::stat((path / lock_name).c_str(), &file) != 0) return false;
  const std::string number = ":" + std::to_string(file.st_ino) + " ";
  std::ifstream locks("/proc/locks");
  for (std::string line; std::getline(locks, line);) {
    if (line.find("FLOCK") != std::string::npos && line.find(number) != std::string::npos) return true;
  }
  return false;
}

DataDirectory::DataDirectory(DataDirectory&& other) noexcept : lock_fd_(std::exchange(other.lock_fd_, -1)) {}

DataDirectory::~DataDirectory() {
  if (lock_fd_ >= 0) close(lock_fd_);
}

}  // namespace shoal::process
