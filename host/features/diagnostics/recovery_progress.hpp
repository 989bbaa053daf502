#pragma once
// RecoveryProgress turns samples of one type's recovering shards into a percentage and the time left. It
// counts log records, and assumes that the type's shards take equally long. It reads no clock, and is not
// thread-safe.

#include <cstdint>
#include <optional>

#include "host/api/lane_status.hpp"

namespace shoal::control {

class RecoveryProgress {
 public:
  struct Sample {
    std::int64_t now_ms = 0;  // of a monotonic clock
    std::uint64_t shards = 0;
    double unreplayed = 0;  // the sum of the shares of their logs that they have yet to replay
  };

  // A sample without shards ends the recovery.
  void add(const Sample& sample);
  // Returns nullopt unless a recovery is under way.
  std::optional<management::RecoveryStatus> status() const;

 private:
  Sample last_;
  std::int64_t began_ms_ = 0;
  double replayed_ = 0;               // in shards
  std::int64_t replay_began_ms_ = 0;  // the claims before it say nothing about the replay's speed
  std::int64_t progressed_ms_ = 0;
};

}  // namespace shoal::control
