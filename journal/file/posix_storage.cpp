#include "journal/file/posix_storage.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "shoal/base/descriptor.hpp"

namespace shoal::journal {
namespace {

ErrorCode code_of(int number) {
  switch (number) {
    case ENOENT:
      return ErrorCode::not_found;
    case EEXIST:
      return ErrorCode::already_exists;
    case ENOSPC:
    case EDQUOT:
    case EMFILE:
    case ENFILE:
      return ErrorCode::overloaded;
    default:
      return ErrorCode::failed;
  }
}

Error failure(const char* what, const std::string& path) {
  const int number = errno;
  // The process has already raised its soft limit to the hard limit.
  const char* const advice =
      number == EMFILE ? "; raise the hard limit of open files (ulimit -Hn or LimitNOFILE=)" : "";
  return error(code_of(number), "{}: {}: {}{}", path, what, std::strerror(number), advice);
}

class PosixFile final : public File {
 public:
  // `root` is the descriptor of the storage's directory, which outlives the file. `path` is relative to it,
  // and `full_path` is for error messages.
  PosixFile(int root, Descriptor fd, std::string path, std::string full_path, bool allocates_only)
      : root_(root),
        fd_(std::move(fd)),
        name_(std::move(path)),
        path_(std::move(full_path)),
        allocates_only_(allocates_only) {}

  Result<std::size_t> read_at(std::uint64_t at, std::span<char> to) override {
    std::size_t done = 0;
    while (done < to.size()) {
      const ssize_t read =
          ::pread(fd_.number(), to.data() + done, to.size() - done, static_cast<off_t>(at + done));
      if (read == 0) break;
      if (read < 0 && errno != EINTR) return failure("cannot be read", path_);
      if (read > 0) done += static_cast<std::size_t>(read);
    }
    return done;
  }

  Result<void> write_at(std::uint64_t at, std::string_view bytes) override {
    while (!bytes.empty()) {
      const ssize_t written = ::pwrite(fd_.number(), bytes.data(), bytes.size(), static_cast<off_t>(at));
      if (written < 0 && errno != EINTR) return failure("cannot be written", path_);
      if (written <= 0) continue;
      bytes.remove_prefix(static_cast<std::size_t>(written));
      at += static_cast<std::uint64_t>(written);
    }
    return success();
  }

  // Allocating would be enough to reserve the space. Writing zeros also saves the file system from updating
  // the extent metadata at every sync.
  Result<void> fill_with_zeros(std::uint64_t bytes) override {
    static const std::string zeros(1024 * 1024, '\0');
    errno = ::posix_fallocate(fd_.number(), 0, static_cast<off_t>(bytes));
    if (errno != 0 && errno != EOPNOTSUPP && errno != EINVAL) return failure("cannot be extended", path_);
    if (errno == 0 && allocates_only_) return success();
    for (std::uint64_t at = 0; at < bytes; at += zeros.size()) {
      const std::uint64_t size = std::min<std::uint64_t>(zeros.size(), bytes - at);
      SHOAL_TRYV(write_at(at, std::string_view(zeros).substr(0, size)));
    }
    return success();
  }

  Result<void> datasync() override {
    if (::fdatasync(fd_.number()) != 0) return failure("cannot be synced", path_);
    return success();
  }

  Result<bool> lock() override {
    if (::flock(fd_.number(), LOCK_EX | LOCK_NB) == 0) return true;
    if (errno == EWOULDBLOCK) return false;
    return failure("cannot be locked", path_);
  }

  // Compares inode numbers, which is safe because an inode is not reused while the file is open.
  Result<bool> stands() override {
    struct stat own {};
    struct stat named {};
    if (::fstat(fd_.number(), &own) != 0) return failure("cannot be inspected", path_);
    if (::fstatat(root_, name_.c_str(), &named, AT_SYMLINK_NOFOLLOW) == 0)
      return own.st_ino == named.st_ino && own.st_dev == named.st_dev;
    if (errno == ENOENT) return false;
    return failure("cannot be inspected", path_);
  }

 private:
  int root_;
  Descriptor fd_;
  std::string name_;
  std::string path_;
  bool allocates_only_;
};

struct NetworkFileSystem {
  std::uint64_t magic;
  const char* name;
};

constexpr NetworkFileSystem network_file_systems[] = {
    {0x6969, "NFS"},      {0xff534d42, "CIFS"},   {0xfe534d42, "SMB2"}, {0x517b, "SMB"},
    {0x01021997, "9P"},   {0x00c36400, "Ceph"},   {0x5346414f, "AFS"},  {0x6b414653, "AFS"},
    {0x73757245, "Coda"}, {0x0bd00bd0, "Lustre"}, {0x01161970, "GFS2"}, {0x7461636f, "OCFS2"},
    {0x564c, "NCP"},      {0x65735546, "FUSE"},   {0x47504653, "GPFS"}, {0x013111a8, "IBRIX"},
};

}  // namespace

const char* network_file_system(std::uint64_t magic) {
  for (const NetworkFileSystem& each : network_file_systems) {
    if (each.magic == magic) return each.name;
  }
  return nullptr;
}

Result<void> check_file_system(const std::string& directory) {
  const Descriptor fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.number() < 0) return failure("cannot be opened", directory);
  struct statfs about {};
  if (::fstatfs(fd.number(), &about) != 0) return failure("cannot be inspected", directory);
  const auto magic = static_cast<std::uint32_t>(about.f_type);
  if (const char* name = network_file_system(magic)) {
    return error(ErrorCode::refused,
                 "{} is on a network file system ({}): choose a directory on a local disk", directory, name);
  }
  return success();
}

Result<std::unique_ptr<PosixStorage>> PosixStorage::open(const std::string& directory) {
  std::error_code failed;
  std::filesystem::create_directories(directory, failed);
  if (failed) return error(ErrorCode::failed, "{}: cannot be created: {}", directory, failed.message());
  SHOAL_TRYV(check_file_system(directory));
  const int fd = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return failure("cannot be opened", directory);
  return std::unique_ptr<PosixStorage>(new PosixStorage(directory, fd));
}

PosixStorage::~PosixStorage() { ::close(fd_); }

Error PosixStorage::failed(const char* what, const std::string& path) const {
  return failure(what, directory_ + "/" + path);
}

Result<std::unique_ptr<File>> PosixStorage::open_with(const std::string& path, int flags) {
  Descriptor fd(::openat(fd_, path.c_str(), flags | O_CLOEXEC, 0600));
  if (fd.number() < 0) return failed((flags & O_CREAT) != 0 ? "cannot be created" : "cannot be opened", path);
  return std::unique_ptr<File>(
      std::make_unique<PosixFile>(fd_, std::move(fd), path, directory_ + "/" + path, allocates_only_));
}

Result<std::unique_ptr<File>> PosixStorage::create(const std::string& path) {
  return open_with(path, O_RDWR | O_CREAT | O_EXCL);
}

Result<std::unique_ptr<File>> PosixStorage::open(const std::string& path, Access access) {
  return open_with(path, access == Access::read ? O_RDONLY : O_RDWR);
}

Result<bool> PosixStorage::exists(const std::string& path) {
  if (::faccessat(fd_, path.c_str(), F_OK, 0) == 0) return true;
  if (errno == ENOENT) return false;
  return failed("cannot be looked up", path);
}

Result<std::vector<std::string>> PosixStorage::list(const std::string& path) {
  const int fd = ::openat(fd_, path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return failed("cannot be listed", path);
  DIR* const directory = ::fdopendir(fd);
  if (directory == nullptr) {
    const Error reason = failed("cannot be listed", path);
    ::close(fd);
    return reason;
  }
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* entry = ::readdir(directory)) {
    const std::string name = entry->d_name;
    if (name != "." && name != "..") names.push_back(name);
  }
  const int number = errno;
  ::closedir(directory);
  errno = number;
  if (number != 0) return failed("cannot be listed", path);
  std::sort(names.begin(), names.end());
  return names;
}

Result<void> PosixStorage::make_directory(const std::string& path) {
  if (::mkdirat(fd_, path.c_str(), 0700) == 0 || errno == EEXIST) return success();
  return failed("cannot be created", path);
}

Result<void> PosixStorage::sync_directory(const std::string& path) {
  const Descriptor fd(::openat(fd_, path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.number() < 0) return failed("cannot be opened", path);
  if (::fsync(fd.number()) != 0) return failed("cannot be synced", path);
  return success();
}

Result<void> PosixStorage::remove(const std::string& path) {
  if (::unlinkat(fd_, path.c_str(), 0) == 0 || errno == ENOENT) return success();
  return failed("cannot be removed", path);
}

Result<void> PosixStorage::rename(const std::string& from, const std::string& to) {
  if (::renameat(fd_, from.c_str(), fd_, to.c_str()) == 0) return success();
  return failed("cannot be renamed", from);
}

Result<void> PosixStorage::link(const std::string& from, const std::string& to) {
  if (::linkat(fd_, from.c_str(), fd_, to.c_str(), 0) == 0) return success();
  return failed("cannot be created", to);
}

}  // namespace shoal::journal
