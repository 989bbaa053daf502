#pragma once
// WatermarkMonitor follows the watermarks of the cluster's timed types, and finds what holds them back on
// this host. It also reports records with a bad time. It reads only counters and the lanes' WatermarkBoard,
// so it works while a lane hangs.
//
// `poll` runs on the control thread. Any thread may call the other functions, whose results are as of the
// last half second.

#include <cstdint>
#include <mutex>
#include <vector>

#include "host/api/check.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/features/diagnostics/lag_monitor.hpp"
#include "host/features/event_time/watermark_round.hpp"

namespace shoal::control {

class WatermarkMonitor {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    const engine::LaneGroup* lanes = nullptr;
    const engine::TypeDirectory* types = nullptr;
    const LagMonitor* lag = nullptr;
    const engine::DeadLetterLog* dead_letters = nullptr;  // has the errors of alarms
  };

  explicit WatermarkMonitor(Options options) : options_(options) {}

  // Call it after each LagMonitor::poll. `view` is null on a standalone host.
  void poll(const host_sharding::ShardingView* view, std::int64_t now_ms);

  management::EventTimeStatus status() const;
  // Fails while something on this host keeps a watermark stuck.
  management::Check check() const;
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  const Options options_;
  // Only the control thread uses these two members.
  std::int64_t due_ms_ = 0;
  WatermarkRound::History history_;
  mutable std::mutex mutex_;  // guards `findings_`
  WatermarkRound::Findings findings_;
};

}  // namespace shoal::control
