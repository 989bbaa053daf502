#pragma once
// TurnWatchdog reports a lane, or a pool thread of a blocking type, that is stuck in a turn. A turn is one
// run of an entity's code, such as the handling of one message.
//
// The watchdog cannot abort the turn. It only identifies the turn, while the other threads keep running. A
// turn's duration is measured from the first check that saw the turn, and so is underestimated by up to a
// second. `check` runs on the control thread, and `state` on any thread. The caller passes the time.

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/api/health_issue.hpp"
#include "host/api/lane_status.hpp"
#include "host/engine/counters/turn_watch.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

class TurnWatchdog {
 public:
  using Clock = std::chrono::steady_clock;

  struct Names {
    std::string type;
    std::string module;
    std::string version;
  };
  struct State {
    // The duration of the current turn, if a check has seen that turn.
    double seconds = 0;
    std::optional<management::StuckTurn> stuck;  // set if the duration exceeds `warn_after`
    ShardId shard{};                             // of the stuck turn
    bool waits_for_store = false;  // that turn has spent most of its time in reads of the state store
  };
  struct Options {
    std::vector<const TurnWatch*> watches;    // one for each watched thread; they must outlive the watchdog
    std::chrono::milliseconds warn_after{0};  // 0 disables the warnings
    std::function<Names(TypeNumber)> names_of;
    std::function<void(const std::string&)> warn;
    // Describes a stuck turn for the warning. If it is empty, `stuck_lane_issue` is used.
    std::function<management::HealthIssue(LaneIndex, const State&)> issue;
  };

  explicit TurnWatchdog(Options options);

  // Call this function frequently. It does its work once per second, or once per `warn_after` if that is
  // shorter. It warns when a turn has taken too long, and then again once a minute.
  // `epoch_ms` is `now` as Unix time, used to report when the turn was first seen.
  void check(Clock::time_point now, std::int64_t epoch_ms);

  // Returns the current state. A turn that has ended since the last check is not reported.
  State state(LaneIndex lane, Clock::time_point now) const;

 private:
  struct Seen {
    std::uint64_t turn = 0;  // 0 if no turn was running
    Clock::time_point since{};
    std::int64_t since_ms = 0;
    Clock::time_point warn_due{};
    std::int64_t store_ns = 0;  // the thread's total time in reads of the state store, at `since`
  };

  void check_lane(LaneIndex lane, Clock::time_point now, std::int64_t epoch_ms);

  Options options_;
  Clock::time_point check_due_{};
  mutable std::mutex mutex_;
  std::vector<Seen> seen_;  // indexed by lane
};

// These two functions describe the stuck turn of a lane, or of a blocking type's pool thread.
// Requires: `state.stuck` is set.
management::HealthIssue stuck_lane_issue(LaneIndex lane, const TurnWatchdog::State& state);
management::HealthIssue stuck_pool_issue(LaneIndex thread, const TurnWatchdog::State& state);

}  // namespace shoal::engine
