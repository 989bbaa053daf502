#pragma once
// HangDetector enforces node.turn_timeout. It samples the lanes from outside, so a turn pays nothing for it.
//
// A lane that makes no progress is charged for its CPU time, as in an endless loop, and for the time that it
// sleeps, as in a deadlock. It is not charged while it waits for a CPU or a disk, or is stopped by a
// debugger. A pause of the whole process or machine counts as at most one sample, which is a tenth of the
// timeout or a second. The caller passes the time. [control]

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "host/engine/turns/crash_report.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

class HangDetector {
 public:
  using Clock = std::chrono::steady_clock;
  using Seconds = std::chrono::duration<double>;

  struct Usage {
    Seconds cpu{};  // since the thread started
    bool is_sleeping = false;
  };
  struct Options {
    std::vector<const TurnWatch*> watches;     // by lane; they must outlive the detector
    std::chrono::milliseconds timeout{0};      // 0 disables the detector
    std::function<Usage(LaneIndex)> usage_of;  // called only for a lane that makes no progress
    // If the lane stays stuck, this is called again after each further timeout.
    std::function<void(const TurnWatch&, const Hang&)> on_hang;
  };

  explicit HangDetector(Options options);

  // Call this function frequently. `unix_ms` is `now` as Unix time.
  void check(Clock::time_point now, std::int64_t unix_ms);

 private:
  struct Stall {
    Hang hang{UINT64_MAX};
    Clock::time_point since{};
    Clock::time_point sampled = since;
    std::optional<Seconds> cpu{};  // at the last sample
    Seconds charged{};
    bool has_slept = false;
  };

  void sample(LaneIndex lane, Stall& stall, Clock::time_point now) const;

  Options options_;
  Clock::duration interval_;         // between the samples of a lane
  Clock::time_point quiet_until_{};  // gives the blamed lane time to report
  std::vector<Stall> stalls_;        // by lane
};

// Whether a thread of this process is in an interruptible sleep. It is also true if /proc cannot be read.
bool is_thread_sleeping(int thread_id);

}  // namespace shoal::engine
