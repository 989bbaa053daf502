#pragma once
// read_timestamp parses RFC 3339 timestamps, such as "2026-03-01T00:00:00Z".

#include <cstdint>
#include <optional>
#include <string_view>

namespace shoal::config {

// Returns Unix milliseconds. The result is rounded up, so that consuming from that time includes no earlier
// Kafka record. Returns nullopt for invalid input or a time before 1970.
std::optional<std::int64_t> read_timestamp(std::string_view text);

}  // namespace shoal::config
