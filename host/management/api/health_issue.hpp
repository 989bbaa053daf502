#pragma once
// A HealthIssue is a condition that needs an operator's attention. The probes, the status, `shoal why` and
// the dashboard all report the same issues. issue_codes.hpp lists the kinds.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/fields.hpp"

namespace shoal::management {

struct HealthIssue {
  // An error fails a check of /healthz, and a warning fails none.
  enum class Level : std::uint8_t { warning, error };

  std::string code{};
  std::string message{};
  std::string cause{};
  std::string next_step{};
  std::string command{};
  Level severity = Level::warning;
  std::string about{};
  std::string host{};
  std::string since{};
  std::optional<std::int64_t> lag_ms{};
  std::optional<std::int64_t> catch_up_ms{};
  // The remaining members say what the issue affects. They do not leave the host that reports it.
  std::string type{};                   // empty if the issue is not specific to an entity type
  std::vector<std::uint32_t> shards{};  // empty if it is not specific to some of the type's shards
  std::optional<std::uint32_t> lane{};  // set if it affects all shards on a lane
};

inline constexpr std::array<std::string_view, 2> level_names{"warning", "error"};

inline void describe(Fields& fields, HealthIssue& issue) {
  fields.name("HealthIssue", "A condition that needs an operator's attention. The wording may change.");
  fields.add("code", issue.code, "The kind of issue, for programs. Codes are stable; new ones may be added.");
  fields.add("severity", issue.severity, "An error fails /healthz. A warning fails no probe.")
      .one_of(level_names);
  fields.add("about", issue.about, "The host, type, shard, partition or entity, as /v1/why takes it.");
  fields.add("host", issue.host, "The host that reports the issue.");
  fields.add("message", issue.message, "What is wrong.");
  fields.add("cause", issue.cause, "Why.");
  fields.add("next_step", issue.next_step, "What the operator should do.");
  fields.add("command", issue.command, "A shell command that helps with the next step, or an empty string.");
  fields.add("since", issue.since, "When the issue began, in the format of RFC 3339.");
  fields.add("lag_ms", issue.lag_ms, "For a late partition, the age of its oldest unfinished record.")
      .optional();
  fields
      .add("catch_up_ms", issue.catch_up_ms,
           "For a late partition, the estimated time until it has no lag. Absent if it is not catching up.")
      .optional();
}

// Sorts errors before warnings, and then by descending lag and by age. Of an issue that several hosts report,
// only the first report is kept.
void sort_worst_first(std::vector<HealthIssue>& issues);

}  // namespace shoal::management
