#include "host/modules/module_file.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>
#include <utility>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/trusted_path.hpp"

namespace shoal::modules {

namespace {

namespace fs = std::filesystem;

std::string reason_of(int number) { return std::generic_category().message(number); }

Error failed(const fs::path& path, const std::string& reason) {
  return error(ErrorCode::failed, about_file(path) + reason);
}

bool has_content(const fs::path& path, std::span<const std::byte> content) {
  std::error_code code;
  if (fs::file_size(path, code) != content.size()) return false;
  std::ifstream in(path, std::ios::binary);
  std::array<char, 65'536> buffer{};
  while (!content.empty()) {
    const std::size_t size = std::min(buffer.size(), content.size());
    in.read(buffer.data(), static_cast<std::streamsize>(size));
    if (!in || std::memcmp(buffer.data(), content.data(), size) != 0) return false;
    content = content.subspan(size);
  }
  return true;
}

// The error is `unavailable`, because a retry may succeed once an operator has fixed the directory.
Error not_copied(const fs::path& source, const fs::path& copy, const std::string& reason) {
  return error(ErrorCode::unavailable, "{}cannot be copied to {}: {}: check that directory and its disk",
               about_file(source), copy.string(), reason);
}

Result<void> write_bytes(const fs::path& source, const fs::path& path, std::span<const std::byte> bytes) {
  ::unlink(path.c_str());
  const Descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0500)};
  if (file.number() < 0) {
    return not_copied(source, path, reason_of(errno));
  }
  while (!bytes.empty()) {
    const ssize_t written = ::write(file.number(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) {
      continue;
    }
    if (written <= 0) {
      return not_copied(source, path, reason_of(errno));
    }
    bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
  return success();
}

}  // namespace

// If the file changes size during the read, the result may be inconsistent. The ELF check validates it.
Result<std::vector<std::byte>> read_bytes(const fs::path& path) {
  // Without O_NONBLOCK, opening a named pipe would block until it has a writer.
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  if (file.number() < 0) {
    const int number = errno;
    return error(number == ENOENT ? ErrorCode::not_found : ErrorCode::failed, "{}cannot be read: {}",
                 about_file(path), reason_of(number));
  }
  struct stat status {};
  if (::fstat(file.number(), &status) != 0) {
    return failed(path, fmt::format("cannot be read: {}", reason_of(errno)));
  }
  if (S_ISDIR(status.st_mode)) {
    return failed(path, "is a directory: name the shared library in it");
  }
  if (!S_ISREG(status.st_mode)) {
    return failed(path, "is not a regular file");
  }
  const auto size = static_cast<std::uint64_t>(status.st_size);
  if (size > module_file_bytes_max) {
    return failed(path, fmt::format("has {} bytes, at most 1 GiB is allowed: strip it", size));
  }
  std::vector<std::byte> bytes(static_cast<std::size_t>(size));
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t got = ::read(file.number(), bytes.data() + done, bytes.size() - done);
    if (got < 0 && errno == EINTR) {
      continue;
    }
    if (got < 0) {
      return failed(path, fmt::format("cannot be read: {}", reason_of(errno)));
    }
    if (got == 0) {
      break;
    }
    done += static_cast<std::size_t>(got);
  }
  bytes.resize(done);
  return bytes;
}

std::string about_file(const fs::path& path) { return fmt::format("module file {}: ", path.string()); }

fs::path resolve_module_path(const fs::path& path) {
  std::error_code code;
  fs::path resolved = fs::canonical(path, code);
  if (code) {
    resolved = fs::absolute(path, code).lexically_normal();
  }
  return resolved;
}

Result<ModuleFile> read_module_copy(const fs::path& path) {
  ModuleFile file;
  file.source = resolve_module_path(path);
  SHOAL_TRY(bytes, read_bytes(file.source));
  if (is_bundle(bytes)) {
    auto bundle = read_bundle(bytes);
    if (!bundle) return failed(file.source, bundle.error().message);
    file.bundle = std::move(bundle).value();
    file.elf = file.bundle->objects.at(bundled_module_name).elf;
  } else {
    auto elf = check_elf(bytes);
    if (!elf) return failed(file.source, elf.error().message);
    file.elf = std::move(elf).value();
  }
  file.sha256 = sha256_of(bytes);
  file.bytes = std::move(bytes);
  return file;
}

Result<ModuleFile> read_module_file(const fs::path& path) {
  SHOAL_TRY(file, read_module_copy(path));
  if (const Result<void> trusted = check_trusted_path(path); !trusted)
    return failed(file.source, trusted.error().message);
  return file;
}

fs::path copy_path(const fs::path& copies_dir, const std::string& sha256, std::uint32_t ordinal) {
  std::error_code ignored;
  const std::string name = sha256 + (ordinal == 1 ? "" : "." + std::to_string(ordinal)) + ".so";
  return fs::absolute(copies_dir, ignored).lexically_normal() / name;
}

Result<void> write_private_file(const fs::path& source, const fs::path& path,
                                std::span<const std::byte> bytes) {
  std::error_code code;
  fs::create_directories(path.parent_path(), code);
  if (code) return not_copied(source, path.parent_path(), code.message());
  if (has_content(path, bytes)) return success();
  // Another thread or a child process may be writing the same file.
  const fs::path unfinished =
      path.parent_path() / fmt::format("{:.64}.{}.unfinished", path.filename().string(), ::gettid());
  Result<void> written = write_bytes(source, unfinished, bytes);
  if (written) fs::rename(unfinished, path, code);
  if (code) written = not_copied(source, path, code.message());
  if (!written) fs::remove(unfinished, code);
  return written;
}

Result<fs::path> copy_module_file(const ModuleFile& file, const fs::path& copies_dir) {
  fs::path copy = copy_path(copies_dir, file.sha256);
  SHOAL_TRYV(write_private_file(file.source, copy, file.bytes));
  return copy;
}

Result<void> sync_copy(const fs::path& copies_dir, const std::string& sha256) {
  const Result<void> synced = sync_path(copy_path(copies_dir, sha256));
  if (!synced) return synced.error().code == ErrorCode::not_found ? success() : synced;
  return sync_path(copies_dir);
}

void remove_other_copies(const fs::path& copies_dir, const std::set<fs::path>& retained) {
  constexpr std::size_t hash_digits = 64;
  std::error_code ignored;
  for (fs::directory_iterator at(copies_dir, ignored), end; at != end; at.increment(ignored)) {
    const fs::path name = at->path().filename();
    const bool is_copy = name.native().find_first_not_of("0123456789abcdef") == hash_digits;
    if (is_copy && !retained.contains(name)) fs::remove_all(at->path(), ignored);
  }
}

}  // namespace shoal::modules
