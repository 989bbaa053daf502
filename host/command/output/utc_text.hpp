#pragma once
// These functions format a Unix time in milliseconds as UTC, such as 2013-11-09T12:26:40Z.

#include <array>
#include <cstdint>
#include <ctime>
#include <string>

namespace shoal::command {

// Returns "-" if the time is out of range.
inline std::string utc_text(std::int64_t since_ms) {
  const auto seconds = static_cast<std::time_t>(since_ms / 1'000);
  std::tm utc{};
  std::array<char, 64> text{};
  if (gmtime_r(&seconds, &utc) == nullptr) return "-";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &utc)};
}

// Like `utc_text`, but returns "-" for 0, which means that the time is unknown.
inline std::string time_cell(std::uint64_t since_ms) {
  return since_ms == 0 ? "-" : utc_text(static_cast<std::int64_t>(since_ms));
}

}  // namespace shoal::command
