#include "host/command/installation.hpp"

#include <system_error>

namespace shoal::command {

Installation Installation::of_this_program() {
  std::error_code ignored;
  const std::filesystem::path directory =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  const std::filesystem::path prefix = directory.parent_path();
  if (std::filesystem::exists(directory / "CMakeCache.txt", ignored))
    return {.sdk = prefix / "sdk", .modules = directory / "modules", .data = directory / "share"};
  return {.sdk = prefix, .modules = prefix / "lib/shoal/modules", .data = prefix / "share/shoal"};
}

}  // namespace shoal::command
