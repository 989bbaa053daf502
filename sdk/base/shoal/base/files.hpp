#pragma once
// These functions read and write whole files that fit into memory. They block on the file system. An error
// names the path and the reason, and its code is not_found only if the file or its directory does not exist.
// [any-thread]

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal {

// `any` also accepts pipes and devices, such as /dev/stdin, for which a read may wait indefinitely.
enum class FileKind { regular, any };

inline constexpr mode_t private_file_mode = 0600;
inline constexpr mode_t public_file_mode = 0644;
// Is part of the name of every temporary file. A process that is killed during a write leaves one behind.
inline constexpr std::string_view unfinished_file_mark = "~unfinished-";

namespace file_detail {

inline Error cannot_be(std::string_view what, const std::filesystem::path& path, int number = errno) {
  return error(number == ENOENT ? ErrorCode::not_found : ErrorCode::failed, "{} cannot be {}: {}",
               path.native(), what, std::generic_category().message(number));
}

// Writes and syncs a temporary file next to `path`, and returns its name.
inline Result<std::string> write_beside(const std::filesystem::path& path, std::string_view bytes,
                                        mode_t mode) {
  std::string name = fmt::format("{}{}XXXXXX", path.native(), unfinished_file_mark);
  const Descriptor file(::mkostemp(name.data(), O_CLOEXEC));
  if (file.number() < 0) return cannot_be("written", path);
  while (!bytes.empty()) {
    const ssize_t size = ::write(file.number(), bytes.data(), bytes.size());
    if (size < 0 && errno != EINTR) break;
    if (size > 0) bytes.remove_prefix(static_cast<std::size_t>(size));
  }
  // The file is private already, and some network file systems refuse fchmod.
  const bool is_written = bytes.empty() && (mode == private_file_mode || ::fchmod(file.number(), mode) == 0);
  if (is_written && ::fsync(file.number()) == 0) return name;
  const int number = errno;
  ::unlink(name.c_str());
  return cannot_be("written", path, number);
}

}  // namespace file_detail

// Fails if the file has more than `bytes_max` bytes. A dangling symbolic link is unreadable, not missing.
inline Result<std::string> read_file(const std::filesystem::path& path, std::size_t bytes_max,
                                     FileKind kind = FileKind::regular) {
  // Without O_NONBLOCK, opening a named pipe would block until it has a writer.
  const Descriptor file(
      ::open(path.c_str(), O_RDONLY | O_CLOEXEC | (kind == FileKind::any ? 0 : O_NONBLOCK)));
  struct stat status {};
  if (file.number() < 0 || ::fstat(file.number(), &status) != 0) {
    Error failed = file_detail::cannot_be("read", path);
    if (::lstat(path.c_str(), &status) == 0 && S_ISLNK(status.st_mode)) failed.code = ErrorCode::failed;
    return failed;
  }
  if (kind == FileKind::regular && !S_ISREG(status.st_mode))
    return error(ErrorCode::failed, "{} is not a regular file", path.native());
  std::string bytes;
  bytes.reserve(std::min(static_cast<std::size_t>(status.st_size), bytes_max));
  for (std::array<char, 16'384> piece{}; bytes.size() <= bytes_max;) {
    const ssize_t size = ::read(file.number(), piece.data(), piece.size());
    if (size == 0) return bytes;
    if (size < 0 && errno != EINTR) return file_detail::cannot_be("read", path);
    if (size > 0) bytes.append(piece.data(), static_cast<std::size_t>(size));
  }
  constexpr std::size_t mebibyte = 1024 * 1024;
  if (bytes_max % mebibyte == 0)
    return error(ErrorCode::failed, "{} is larger than {} MiB", path.native(), bytes_max / mebibyte);
  return error(ErrorCode::failed, "{} is larger than {} bytes", path.native(), bytes_max);
}

// Like `read_file`, for a file that a person may have saved. A byte order mark is not part of the text.
inline Result<std::string> read_text_file(const std::filesystem::path& path, std::size_t bytes_max,
                                          FileKind kind = FileKind::regular) {
  SHOAL_TRY(bytes, read_file(path, bytes_max, kind));
  return std::string(detail::without_byte_order_mark(bytes));
}

// Makes a file's content, or a directory's entries, durable.
inline Result<void> sync_path(const std::filesystem::path& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0 || ::fsync(file.number()) != 0) return file_detail::cannot_be("synced", path);
  return success();
}

// Replaces or creates the file atomically and durably. After a failure or a crash, it has either its former
// content or `bytes`.
inline Result<void> replace_file(const std::filesystem::path& path, std::string_view bytes,
                                 mode_t mode = private_file_mode) {
  SHOAL_TRY(name, file_detail::write_beside(path, bytes, mode));
  if (::rename(name.c_str(), path.c_str()) == 0) return sync_path(path.parent_path() / ".");
  const int number = errno;
  ::unlink(name.c_str());
  return file_detail::cannot_be("written", path, number);
}

// Like `replace_file`, but an existing file is left unchanged, and the error is then already_exists.
inline Result<void> create_file(const std::filesystem::path& path, std::string_view bytes,
                                mode_t mode = private_file_mode) {
  SHOAL_TRY(name, file_detail::write_beside(path, bytes, mode));
  const int number = ::link(name.c_str(), path.c_str()) == 0 ? 0 : errno;
  ::unlink(name.c_str());
  if (number == 0) return sync_path(path.parent_path() / ".");
  if (number != EEXIST) return file_detail::cannot_be("written", path, number);
  return error(ErrorCode::already_exists, "{} exists already and was left unchanged", path.native());
}

}  // namespace shoal
