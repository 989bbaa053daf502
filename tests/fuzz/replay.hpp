#pragma once
// The targets of the program fuzz_replay.

#include <map>
#include <string_view>

namespace shoal::fuzz {

// Each target's `run`, by the target's name. CMake generates the definition from targets.cpp.in.
extern const std::map<std::string_view, void (*)(std::string_view)> targets;

}  // namespace shoal::fuzz
