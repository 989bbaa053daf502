#pragma once
// These functions format the parts of a HealthIssue.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/api/health_issue.hpp"

namespace shoal::management {

// Joins the issue's message, cause and next step, as far as they are set, for a probe or a log line.
std::string issue_line(const HealthIssue& issue);

// Rounds down to one unit, such as "850 ms", "12 s" or "4 min".
std::string duration_text(std::int64_t duration_ms);
// Formats a Unix time as in RFC 3339, such as 2013-11-09T12:26:40Z. Returns "-" if it is out of range.
std::string utc_text(std::int64_t unix_ms);

// Returns "TYPE ID", with the id percent-encoded. Returns "TYPE/SHARD" instead if `id` is only the start of
// an id of `id_bytes`.
std::string entity_subject(std::string_view type, std::uint32_t shard, std::string_view id,
                           std::size_t id_bytes);

// Returns a percent-encoded id as a word of an advised command. Ids come from Kafka records, and operators
// paste commands.
std::string id_word(std::string_view encoded_id);
// Returns the command line that explains a subject.
std::string why_command(std::string_view subject);

}  // namespace shoal::management
