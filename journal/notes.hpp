#pragma once
// Notes are what a command leaves in a journal for the hosts that start afterwards. FORMAT.md lists them.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "journal/crc32c.hpp"
#include "journal/hex.hpp"

namespace shoal::journal {

using Notes = std::map<std::string, std::int64_t>;

// The time of an accepted loss (see AcceptedLosses). The name of the log follows this prefix.
inline std::string accepted_note(std::string_view cluster) {
  return "accepted-" + hex(crc32c(cluster), 8) + "-";
}
// The cluster version of the records, if no revision says so or an import has raised it. 0 if it is unknown.
inline constexpr const char* version_note = "cluster-version";

}  // namespace shoal::journal
