#pragma once
// TurnWatchdog: reports a lane, or a blocking type's thread, that is stuck in a turn.
//
// It cannot abort the turn, but only identify it while the other threads keep running. A turn's duration is
// measured from the first check that saw it, so it is underestimated by up to a second. `check` is [control],
// and `state` is [any-thread]. Time is an argument.

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/lanes/telemetry/turn_watch.hpp"
#include "host/management/api/host_api.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

class TurnWatchdog {
 public:
  using Clock = std::chrono::steady_clock;

  struct Names {
    std::string type;
    std::string module;
    std::string version;
  };
  struct State {
    double seconds = 0;                          // of the current turn, if a check has seen it
    std::optional<management::StuckTurn> stuck;  // set if that exceeds `warn_after`
  };
  struct Options {
    std::vector<const TurnWatch*> watches;    // of lanes or of a pool's threads; they outlive this
    std::chrono::milliseconds warn_after{0};  // 0: disabled
    std::function<Names(TypeNumber)> names_of;
    std::function<void(const std::string&)> warn;
    std::function<std::string(LaneIndex, const State&)> text;  // formats a warning; empty: text_of
  };

  explicit TurnWatchdog(Options options);

  // Call it frequently. It checks once per second, or per `warn_after` if that is shorter. It warns when a
  // turn has taken too long, and then once a minute.
  void check(Clock::time_point now, std::int64_t epoch_ms);

  // Returns the current state. A turn that has ended since the last check is not reported.
  State state(LaneIndex lane, Clock::time_point now) const;

 private:
  struct Seen {
    std::uint64_t turn = 0;  // 0: none
    Clock::time_point since{};
    std::int64_t since_ms = 0;
    Clock::time_point warn_due{};
  };

  void check_lane(LaneIndex lane, Clock::time_point now, std::int64_t epoch_ms);

  Options options_;
  Clock::time_point check_due_{};
  mutable std::mutex mutex_;
  std::vector<Seen> seen_;  // by lane
};

// Describes the stuck turn, and the operator's next step.
std::string text_of(LaneIndex lane, const TurnWatchdog::State& state);
// The same for a thread of a blocking type.
std::string blocking_text_of(LaneIndex thread, const TurnWatchdog::State& state);

}  // namespace shoal::lanes
