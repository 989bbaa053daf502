#pragma once
// These functions read the memory limit and usage of this process from /proc and /sys. [any-thread]

#include <cstdint>
#include <filesystem>

#include "host/config/config.hpp"

namespace shoal::control {

// Returns the lowest limit of the process's cgroup (version 1 or 2) and its ancestors, or else the machine's
// memory. Returns 0 if neither can be read. Tests pass a `root` that contains their own /proc and /sys.
std::uint64_t read_memory_limit(const std::filesystem::path& root = "/");

// Returns node.memory_limit, or the result of `read_memory_limit` if that key is 0.
std::uint64_t memory_limit(const config::Node& node);

// The resident memory, or 0 if it cannot be read.
std::uint64_t read_memory_used(const std::filesystem::path& root = "/");

}  // namespace shoal::control
