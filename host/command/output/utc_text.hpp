#pragma once
// These functions format a Unix time in milliseconds as UTC, such as 2013-11-09T12:26:40Z.

#include <cstdint>
#include <string>

#include "host/api/issue_text.hpp"

namespace shoal::command {

using management::utc_text;

// Like `utc_text`, but returns "-" for 0, which means that the time is unknown.
inline std::string time_cell(std::uint64_t since_ms) {
  return since_ms == 0 ? "-" : utc_text(static_cast<std::int64_t>(since_ms));
}

}  // namespace shoal::command
