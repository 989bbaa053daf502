#pragma once
// ActivityMeter turns a host's counters into rates, and keeps an hour of the host's totals. It reads no
// clock, and is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/api/activity_api.hpp"
#include "host/api/modules.hpp"
#include "host/api/status.hpp"

namespace shoal::management {

struct ShardCounters {
  bool is_open = false;
  std::uint64_t work_ns = 0;  // since the host started
  std::uint64_t entities = 0;
  std::uint64_t stored_entities = 0;
  std::uint64_t log_bytes = 0;
};

struct ActivitySample {
  std::int64_t steady_ms = 0;
  std::int64_t unix_ms = 0;
  Status status{};
  std::vector<ModuleInfo> modules{};
  std::map<std::string, std::vector<ShardCounters>> shards{};  // by type, then indexed by shard
  std::uint64_t busy_percent = 0;                              // since the previous sample
  std::map<Edge, std::uint64_t> edges{};                       // the totals
};

class ActivityMeter {
 public:
  // Rates over a shorter time would be too noisy.
  static constexpr std::int64_t interval_min_ms = 1'000;
  static constexpr std::size_t issues_max = 8;
  // A host counts as rejecting for this long after a dead letter, so that rare ones give a steady answer.
  static constexpr std::int64_t rejecting_ms = 60'000;

  // Whether a new sample would be far enough from the previous one.
  bool accepts(std::int64_t steady_ms) const;
  // Whether the history needs a sample, because a period has ended.
  bool is_due(std::int64_t unix_ms) const;
  // Requires: `accepts(sample.steady_ms)`.
  void add(ActivitySample sample);

  // Covers the time between the last two samples. All rates are 0 until there are two.
  const HostReport& report() const { return report_; }
  std::vector<PeriodTotals> history() const { return {history_.begin(), history_.end()}; }

 private:
  void add_to_history(std::int64_t unix_ms, std::int64_t elapsed_ms);

  std::optional<ActivitySample> last_;
  HostReport report_;
  std::int64_t rejecting_until_ms_ = INT64_MIN;
  std::deque<PeriodTotals> history_;
  std::int64_t covered_ms_ = 0;  // the time that the newest period's means cover
};

}  // namespace shoal::management
