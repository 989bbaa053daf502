#pragma once
// These functions confine the files that a request may load to `node.module_directories`. [control]

#include <filesystem>
#include <span>

#include "shoal/base/result.hpp"

namespace shoal::modules {

// Fails with bad_config if any local user could put a file into one of the directories. A directory that does
// not exist yet is accepted.
Result<void> check_module_directories(std::span<const std::filesystem::path> directories);

// Returns the path with symbolic links resolved, if that is within one of the directories. The file need not
// exist. Otherwise the error is `refused`, and is the same whatever exists outside the directories.
Result<std::filesystem::path> confine_module_path(const std::filesystem::path& path,
                                                  std::span<const std::filesystem::path> directories);

}  // namespace shoal::modules
