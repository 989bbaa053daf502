#pragma once
// PartitionLag follows one partition through periodic samples, and decides whether it is late.
//
// The lag is the age of the oldest unfinished record. A partition becomes late when a record has waited for
// the threshold while the partition was not paused. It stays late until the lag has fallen below half of the
// threshold, so that the warning does not flap. The class reads no clock.

#include <cstdint>
#include <optional>
#include <vector>

#include "host/features/diagnostics/arrival_times.hpp"
#include "host/features/diagnostics/lag_cause.hpp"

namespace shoal::control {

inline constexpr std::int64_t lag_sample_interval_ms = 500;

class PartitionLag {
 public:
  struct Sample {
    std::int64_t now_ms = 0;    // of a monotonic clock
    std::int64_t end = -1;      // the partition's end offset, or -1 if it is unknown
    bool is_end_stale = false;  // the end may be lower than one of an earlier sample
    // The oldest unfinished offset, if this host reads the partition.
    std::optional<std::int64_t> next{};
    // Whether no host reads the partition because its shard is moving or has no home.
    bool is_unserved = false;
    bool is_paused = false;  // by an operator, or by a failure that has its own health issue
    engine::Bottleneck bottleneck = engine::Bottleneck::turns;
    // The age of some unfinished record according to its timestamp. It is used only for a backlog whose
    // arrival this host has not seen, such as after a restart.
    std::optional<std::int64_t> record_age_ms{};
  };

  // With a threshold of 0, the partition is never late.
  explicit PartitionLag(std::int64_t threshold_ms) : threshold_ms_(threshold_ms) {}

  void add(const Sample& sample);

  // When the record that made the partition late began to wait. Empty if the partition is not late.
  std::optional<std::int64_t> late_since_ms() const { return late_since_ms_; }
  // Returns the lag, the rates and the bottlenecks as of the last sample.
  LagEvidence evidence() const;

 private:
  struct Progress {
    std::int64_t time_ms = 0;
    std::int64_t end = 0;
    std::int64_t next = 0;
    engine::Bottleneck bottleneck = engine::Bottleneck::turns;
  };

  std::int64_t threshold_ms_;
  ArrivalTimes arrivals_;
  std::int64_t now_ms_ = 0;
  std::int64_t next_ = -1;
  std::optional<std::int64_t> paused_at_ms_;    // the last time at which the partition was paused
  std::optional<std::int64_t> produced_at_ms_;  // according to `Sample::record_age_ms`
  std::optional<std::int64_t> late_since_ms_;
  std::vector<Progress> recent_;  // the last samples of the current backlog
};

}  // namespace shoal::control
