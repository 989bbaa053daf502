#include "host/modules/module_directories.hpp"

#include <algorithm>
#include <climits>
#include <optional>
#include <string>
#include <system_error>

#include "shoal/base/trusted_path.hpp"

namespace shoal::modules {

namespace {

namespace fs = std::filesystem;

// Resolves the symbolic links in the part of the path that exists. The result is empty if a link is broken.
// ".." is removed first, because "/a/../b" would otherwise reveal whether /a exists.
std::optional<fs::path> resolve_existing_part(const fs::path& path) {
  if (path.native().size() >= PATH_MAX || path.native().find('\0') != std::string::npos) return std::nullopt;
  std::error_code failed;
  fs::path resolved;
  for (const fs::path& name : fs::absolute(path, failed).lexically_normal()) {
    resolved /= name;
    if (!fs::is_symlink(resolved, failed)) continue;
    resolved = fs::canonical(resolved, failed);
    if (failed) return std::nullopt;
  }
  return resolved;
}

bool is_within(const fs::path& directory, const fs::path& file) {
  std::error_code failed;
  const fs::path resolved = fs::canonical(directory, failed);
  return !failed &&
         std::mismatch(resolved.begin(), resolved.end(), file.begin(), file.end()).first == resolved.end();
}

}  // namespace

Result<void> check_module_directories(std::span<const fs::path> directories) {
  for (const fs::path& directory : directories) {
    const Result<void> trusted = check_trusted_path(directory);
    if (!trusted && trusted.error().code == ErrorCode::refused)
      return error(ErrorCode::bad_config, "node.module_directories: {}", trusted.error().message);
  }
  return success();
}

Result<fs::path> confine_module_path(const fs::path& path, std::span<const fs::path> directories) {
  const std::optional<fs::path> file = resolve_existing_part(path);
  for (const fs::path& directory : directories) {
    if (!file || !is_within(directory, *file)) continue;
    const Result<void> trusted = check_module_directories({&directory, 1});
    if (!trusted) return error(ErrorCode::refused, trusted.error().message);
    return *file;
  }
  return error(ErrorCode::refused,
               "module file {} is outside of node.module_directories: add its directory to that setting",
               path.string());
}

}  // namespace shoal::modules
