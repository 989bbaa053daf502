#pragma once
// SlowCommits notices that the journal's commits are slow, which a partition's lag does not show if there is
// little input, or only asks. It reads no clock. [any-thread]

#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::control {

class SlowCommits {
 public:
  static constexpr std::int64_t threshold_ms = 1'000;
  static constexpr std::int64_t queued_threshold_ms = threshold_ms / 2;
  // A slow commit is reported for this long, so that the warning does not flap between two commits.
  static constexpr std::int64_t retention_ms = 10'000;

  struct Sample {
    LaneIndex lane;
    std::int64_t delay_ms = 0;   // for how long the lane's oldest commit has been in flight
    std::int64_t now_ms = 0;     // of a monotonic clock
    std::int64_t queued_ms = 0;  // for how long a commit that is due has not been submitted
  };
  struct Delay {
    bool operator==(const Delay&) const = default;

    std::int64_t ms = 0;     // a lower bound
    bool is_queued = false;  // the storage answers in time, and the commit has waited in the host
  };

  explicit SlowCommits(std::uint32_t lane_count) : delays_ms_(lane_count) {}

  void add(const Sample& sample);
  // Returns the delay of a recent slow commit, or nullopt if there was none.
  std::optional<Delay> recent(std::int64_t now_ms) const;

 private:
  mutable std::mutex mutex_;
  std::vector<std::int64_t> delays_ms_;  // each lane's previous sample
  std::optional<Sample> slowest_;
  std::optional<Sample> last_queued_;
  std::int64_t last_seen_ms_ = 0;
};

}  // namespace shoal::control
