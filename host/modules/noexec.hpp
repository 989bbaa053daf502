#pragma once
// check_executable detects mounts with the option noexec. A module that was copied to such a mount cannot be
// loaded, and the dynamic linker does not say why.

#include <filesystem>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::modules {

// Fails with bad_config if `directory`, which need not exist yet, is on such a mount. The message names the
// mount and `key`, the setting that determines the directory. `mounts` is the kernel's mount table.
Result<void> check_executable(const std::filesystem::path& directory, const std::string& key,
                              const char* mounts = "/proc/self/mounts");

}  // namespace shoal::modules
