#pragma once
// ActivityApi is the interface through which the HTTP handlers get this host's part of the overview.

#include <cstdint>
#include <string>
#include <vector>

#include "host/api/overview.hpp"

namespace shoal::management {

// What one host has done in the last few seconds.
struct HostReport {
  std::uint64_t busy_percent = 0;
  Totals totals{};
  std::vector<SourceActivity> sources{};
  std::vector<TypeActivity> types{};  // without the counts of shards
  std::vector<SinkActivity> sinks{};
  std::vector<ShardActivity> shards{};  // the open shards, grouped by type
  std::vector<HealthIssue> issues{};    // the worst ones
  std::uint64_t issues_omitted = 0;
  EventTimeStatus event_time{};
  std::vector<EdgeActivity> edges{};
  bool is_rejecting = false;
};

inline constexpr std::int64_t history_period_ms = 10'000;
inline constexpr std::int64_t history_periods = 360;

struct PeriodTotals {
  std::uint64_t period = 0;  // Unix time divided by `history_period_ms`
  Totals totals{};
};

// The table of homes for one type. Unlike ShardTable, it is cheap enough to be copied every second.
struct TypeHomes {
  struct Home {
    std::uint64_t uid = 0;  // of the member, or 0 on a standalone host
    bool is_assigned = true;
    bool is_moving = false;
  };

  std::string type;
  std::vector<Home> homes;  // indexed by shard
};

// The threading rules of Async apply.
class ActivityApi {
 public:
  virtual ~ActivityApi() = default;

  virtual std::string host_name() const = 0;
  virtual HostReport report() = 0;
  // Returns this host's totals of the last hour, oldest first.
  virtual std::vector<PeriodTotals> history() const = 0;
  virtual std::vector<TypeHomes> homes() const = 0;
  // Returns the moves and the deployments that this host has seen.
  virtual std::vector<TimelineEvent> changes() const = 0;
};

}  // namespace shoal::management
