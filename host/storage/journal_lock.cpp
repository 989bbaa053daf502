#include "host/storage/journal_lock.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <optional>
#include <utility>

#include "host/process/random_number.hpp"
#include "journal/crc32c.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::control {

namespace {

constexpr off_t first_standalone_byte = off_t{1} << 33;
constexpr off_t first_command_byte = off_t{1} << 34;

off_t byte_of(const config::Config& config) {
  return config.cluster.is_on() ? 2 + off_t{journal::crc32c(config.cluster.name)}
                                : first_standalone_byte + off_t{journal::crc32c(config.node.name)};
}

// A length of 0 selects all bytes from `start` on.
struct flock byte_range(short type, off_t start, off_t length) {
  struct flock range {};
  range.l_type = type;
  range.l_whence = SEEK_SET;
  range.l_start = start;
  range.l_len = length;
  return range;
}

// F_OFD_GETLK takes no lock, so two hosts that check at the same time do not see each other.
std::optional<off_t> other_locked_byte(int fd, off_t own) {
  for (struct flock range : {byte_range(F_WRLCK, 0, own), byte_range(F_WRLCK, own + 1, 0)}) {
    if (::fcntl(fd, F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK) return range.l_start;
  }
  return std::nullopt;
}

Result<void> check_other_users(int fd, const std::filesystem::path& directory, const config::Config& config) {
  const std::optional<off_t> other = other_locked_byte(fd, byte_of(config));
  std::error_code ignored;
  if (const auto mark = directory / journal::import_file; std::filesystem::exists(mark, ignored))
    return journal::unfinished_import(ErrorCode::bad_config, mark);
  if (!other) return success();
  if (*other >= first_command_byte) {
    return error(ErrorCode::bad_config,
                 "journal.directory {} is being changed by 'shoal journal': wait for that command",
                 directory.string());
  }
  const char* const users =
      *other >= first_standalone_byte
          ? "a standalone host: stop that host, set cluster.bind on all hosts that should share the journal"
      : config.cluster.is_on() ? "the members of another cluster: set cluster.name to theirs to join them, "
                                 "stop them all to rename the cluster"
                               : "the members of a cluster: set cluster.bind to make this host join them";
  return error(ErrorCode::bad_config, "journal.directory {} is used by {}, or choose another directory",
               directory.string(), users);
}

std::string machine_boot_id() {
  std::string id;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
  return id;
}

}  // namespace

Result<JournalLock> JournalLock::take(const std::filesystem::path& directory, const config::Config& config) {
  SHOAL_TRY(lock, take_byte(directory, byte_of(config)));
  SHOAL_TRYV(check_other_users(lock.fd_, directory, config));
  return lock;
}

Result<JournalLock> JournalLock::take_for_command(const std::filesystem::path& directory) {
  const off_t own = first_command_byte + static_cast<std::uint32_t>(process::random_number());
  SHOAL_TRY(lock, take_byte(directory, own));
  if (!other_locked_byte(lock.fd_, own)) return lock;
  return error(ErrorCode::refused, "journal.directory {} is used by a host or by another command: stop it",
               directory.string());
}

Result<JournalLock> JournalLock::take_byte(const std::filesystem::path& directory, off_t byte) {
  SHOAL_TRYV(journal::PosixStorage::open(directory));
  JournalLock lock(directory);
  struct flock own = byte_range(F_RDLCK, byte, 1);
  struct stat about {};
  if (lock.fd_ < 0 || ::fcntl(lock.fd_, F_OFD_SETLK, &own) != 0 || ::fstat(lock.fd_, &about) != 0) {
    const std::string why = std::strerror(errno);
    return error(ErrorCode::failed,
                 "cannot lock journal.directory {} ({}): choose a directory on a local disk",
                 directory.string(), why);
  }
  lock.place_ = fmt::format("inode {} of device {} on the machine with boot id {}", about.st_ino,
                            about.st_dev, machine_boot_id());
  return lock;
}

Result<void> JournalLock::check(const std::filesystem::path& directory, const config::Config& config) {
  return check_other_users(JournalLock(directory).fd_, directory, config);
}

JournalLock::JournalLock(const std::filesystem::path& directory)
    : fd_(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {}

JournalLock::JournalLock(JournalLock&& other) noexcept
    : fd_(std::exchange(other.fd_, -1)), place_(std::move(other.place_)) {}

JournalLock::~JournalLock() {
  if (fd_ >= 0) ::close(fd_);
}

}  // namespace shoal::control
