#pragma once
// read_duration parses a human-readable duration.

#include <chrono>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::config {

// Accepts an integer with a unit and no spaces (`250ms`, `5s`, `2m`, `1h`), up to 30 days. The error is
// invalid_argument and describes the expected format.
Result<std::chrono::milliseconds> read_duration(std::string_view text);

}  // namespace shoal::config
