#pragma once
// check_trusted_path refuses a file or directory whose content any local user could choose. It is meant for
// files that grant access, such as modules and lists of keys. It blocks on the file system. [any-thread]
//
// The path is resolved one component at a time, as the kernel does, and fails the check if
//   - the file, or the directory that contains it, is world-writable;
//   - a directory on the way to the file or to a symbolic link is world-writable and not sticky;
//   - an entry of a sticky, world-writable directory such as /tmp belongs to neither this user nor root.
// Nothing on a read-only mount counts as writable: Kubernetes mounts a ConfigMap read-only with mode 0777.

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>
#include <system_error>

#include "shoal/base/result.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal {
namespace trusted_path {

inline constexpr int links_max = 40;  // the kernel's limit

struct Entry {
  bool is_world_writable() const {
    struct statvfs mount {};
    return (status.st_mode & S_IWOTH) != 0 &&
           (::statvfs(path.c_str(), &mount) != 0 || (mount.f_flag & ST_RDONLY) == 0);
  }
  bool is_sticky() const { return (status.st_mode & S_ISVTX) != 0; }

  std::filesystem::path path;
  struct stat status {};
};

inline Result<Entry> entry_at(const std::filesystem::path& path) {
  Entry entry{path, {}};
  if (::lstat(path.c_str(), &entry.status) == 0) return entry;
  const int number = errno;
  return error(number == ENOENT ? ErrorCode::not_found : ErrorCode::failed, "{} cannot be inspected: {}",
               path.string(), std::strerror(number));
}

inline Error world_writable(const Entry& entry) {
  if (entry.is_sticky())
    return error(ErrorCode::refused, "{} is world-writable: use another directory", entry.path.string());
  return error(ErrorCode::refused, "{} is world-writable: run 'chmod o-w {}'", entry.path.string(),
               shell_word(entry.path.string()));
}

inline Result<void> check_entry(const Entry& directory, const Entry& entry) {
  if (!directory.is_world_writable()) return success();
  if (!directory.is_sticky()) return world_writable(directory);
  if (entry.status.st_uid == 0 || entry.status.st_uid == ::geteuid()) return success();
  return error(ErrorCode::refused,
               "{} belongs to user {}, and any user could have created it in {}: use another directory",
               entry.path.string(), entry.status.st_uid, directory.path.string());
}

}  // namespace trusted_path

// Checks only the regular file to which the path leads. Fails with `refused` and the remedy.
inline Result<void> check_not_world_writable(const std::filesystem::path& path) {
  trusted_path::Entry entry{path, {}};
  if (::stat(path.c_str(), &entry.status) != 0 || !S_ISREG(entry.status.st_mode) ||
      !entry.is_world_writable())
    return success();
  return trusted_path::world_writable(entry);
}

// Fails with `refused`, in which case the message names the offending file or directory and the remedy, with
// not_found, or with `failed` if the path cannot be resolved.
inline Result<void> check_trusted_path(const std::filesystem::path& path) {
  using namespace trusted_path;
  std::error_code failed;
  const std::filesystem::path absolute = std::filesystem::absolute(path, failed);
  std::deque<std::filesystem::path> names(absolute.begin(), absolute.end());
  SHOAL_TRY(reached, entry_at("/"));
  for (int links = 0; !names.empty();) {
    const std::filesystem::path name = std::move(names.front());
    names.pop_front();
    if (name.empty() || name == ".") continue;
    SHOAL_TRY(entry, entry_at(name == ".." ? reached.path.parent_path() : reached.path / name));
    if (name != ".." && name != "/") SHOAL_TRYV(check_entry(reached, entry));
    if (!S_ISLNK(entry.status.st_mode)) {
      if (!S_ISDIR(entry.status.st_mode) && reached.is_world_writable()) return world_writable(reached);
      reached = std::move(entry);
      continue;
    }
    const std::filesystem::path target = std::filesystem::read_symlink(entry.path, failed);
    if (failed || ++links > links_max)
      return error(ErrorCode::failed, "the symbolic link {} cannot be resolved", entry.path.string());
    names.insert(names.begin(), target.begin(), target.end());
  }
  if (reached.is_world_writable()) return world_writable(reached);
  return success();
}

}  // namespace shoal
