#pragma once
// A HealthIssue is a condition that needs an operator's attention. The probes, the status, `shoal why` and
// the dashboard all report the same issues. issue_codes.hpp lists the kinds.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/fields.hpp"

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
  std::optional<std::uint64_t> count{};  // requires that the message of the code has {count}
  // The remaining members say what the issue affects. They do not leave the host that reports it.
  std::string type{};                   // empty if the issue is not specific to an entity type
  std::vector<std::uint32_t> shards{};  // empty if it is not specific to some of the type's shards
  std::optional<std::uint32_t> lane{};  // set if it affects all shards on a lane
};

inline constexpr std::array<std::string_view, 2> level_names{"warning", "error"};

void describe(Fields& fields, HealthIssue& issue);

// Sorts errors before warnings, and then by descending lag and by age. Of an issue that several hosts report,
// only the first report is kept, with the sum of their counts.
void sort_worst_first(std::vector<HealthIssue>& issues);

}  // namespace shoal::management
