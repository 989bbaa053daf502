#include "cluster/transport/key_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "shoal/base/descriptor.hpp"

namespace shoal::transport {

namespace {

Error system_error(const std::filesystem::path& path, const char* what) {
  const int code = errno;
  return error(code == ENOENT ? ErrorCode::not_found : ErrorCode::failed, "{} cannot be {}: {}",
               path.string(), what, std::strerror(code));
}

bool write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(fd, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return false;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return ::fsync(fd) == 0;
}

// Writes the text to a uniquely named temporary file next to `path`, and returns that file's name.
Result<std::string> write_beside(const std::filesystem::path& path, std::string_view text, mode_t mode) {
  std::string name = path.string() + ".XXXXXX";
  const Descriptor file(::mkostemp(name.data(), O_CLOEXEC));
  if (file.number() < 0) return system_error(path, "written");
  if (::fchmod(file.number(), mode) == 0 && write_all(file.number(), text)) return name;
  const Error failed = system_error(path, "written");
  ::unlink(name.c_str());
  return failed;
}

// A rename is durable only after its directory has been synced.
Result<void> sync_directory(const std::filesystem::path& path) {
  const std::filesystem::path parent = path.has_parent_path() ? path.parent_path() : ".";
  const Descriptor directory(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (directory.number() < 0 || ::fsync(directory.number()) != 0) return system_error(parent, "synced");
  return success();
}

}  // namespace

Result<FileText> read_file(const std::filesystem::path& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return system_error(path, "read");
  struct stat status {};
  if (::fstat(file.number(), &status) != 0) return system_error(path, "read");
  FileText read{{}, status.st_mode, status.st_uid};
  std::array<char, 4096> part{};
  for (;;) {
    const ssize_t size = ::read(file.number(), part.data(), part.size());
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return system_error(path, "read");
    if (size == 0) return read;
    read.text.append(part.data(), static_cast<std::size_t>(size));
    if (read.text.size() > key_file_bytes_max) {
      return error(ErrorCode::bad_config, "{} is larger than 1 MiB: it is not a key file", path.string());
    }
  }
}

Result<void> create_file(const std::filesystem::path& path, std::string_view text, mode_t mode) {
  SHOAL_TRY(name, write_beside(path, text, mode));
  // Unlike rename(2), link(2) never replaces an existing file.
  const bool linked = ::link(name.c_str(), path.c_str()) == 0;
  const int code = errno;
  ::unlink(name.c_str());
  if (linked) return sync_directory(path);
  if (code == EEXIST) {
    return error(ErrorCode::already_exists, "{} exists already and was left unchanged", path.string());
  }
  errno = code;
  return system_error(path, "written");
}

Result<void> replace_file(const std::filesystem::path& path, std::string_view text, mode_t mode) {
  SHOAL_TRY(name, write_beside(path, text, mode));
  if (::rename(name.c_str(), path.c_str()) != 0) {
    const Error failed = system_error(path, "written");
    ::unlink(name.c_str());
    return failed;
  }
  return sync_directory(path);
}

std::vector<FileLine> lines_of(std::string_view text) {
  constexpr std::string_view blanks = " \t\r";
  std::vector<FileLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    FileLine words{number, {}};
    for (;;) {
      line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
      if (line.empty()) break;
      words.words.push_back(line.substr(0, line.find_first_of(blanks)));
      line.remove_prefix(words.words.back().size());
    }
    if (!words.words.empty() && words.words[0][0] != '#') lines.push_back(std::move(words));
  }
  return lines;
}

Error line_error(const std::filesystem::path& path, std::size_t line, std::string_view problem) {
  return error(ErrorCode::bad_config, "{}:{}: {}", path.string(), line, problem);
}

}  // namespace shoal::transport
