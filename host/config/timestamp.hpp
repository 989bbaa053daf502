#pragma once
// Parses RFC 3339 timestamps, such as "2026-03-01T00:00:00Z". Pure.

#include <cstdint>
#include <optional>
#include <string_view>

namespace shoal::config {

// Returns Unix milliseconds, rounded up so that no earlier record is included. Returns nullopt for invalid
// input or a time before 1970.
std::optional<std::int64_t> read_timestamp(std::string_view text);

}  // namespace shoal::config
