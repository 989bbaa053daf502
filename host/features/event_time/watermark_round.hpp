#pragma once
// A WatermarkRound is one examination of event time by the WatermarkMonitor: what it reads, what it remembers
// for the next round, and what it finds. It lives for one `poll`. [control]

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/features/diagnostics/lag_monitor.hpp"
#include "host/features/event_time/watermark_cause.hpp"

namespace shoal::control {

struct WatermarkRound {
  // When a counter last changed.
  struct Change {
    std::int64_t value = 0;
    std::int64_t at_ms = 0;
    bool has_risen = false;
  };
  struct History {
    std::map<std::string, HoldWatch> types;
    std::map<std::string, Change> counters;
  };
  struct Findings {
    management::EventTimeStatus status;
    management::Check check{"watermarks"};
    std::vector<management::HealthIssue> warnings;
  };

  // These two functions carry an entry over from `earlier` to `history`, which thus forgets what has gone.
  HoldWatch& watch_of(const std::string& type) { return history.types[type] = earlier.types[type]; }
  Change follow(const std::string& counter, std::int64_t value) {
    Change change = earlier.counters.try_emplace(counter, Change{value, now_ms}).first->second;
    if (value != change.value) change = {value, now_ms, change.value >= 0 && value > change.value};
    return history.counters[counter] = change;
  }
  // How long a hold must last before it is reported.
  std::int64_t timeout_ms() const { return config.node.progress_warning_ms; }

  const config::Config& config;
  const LagMonitor::Reports& partitions;
  const host_sharding::ShardingView* view;  // null on a standalone host
  std::int64_t now_ms;
  History earlier;
  History history{};
  Findings findings{};
};

}  // namespace shoal::control
