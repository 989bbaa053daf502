#pragma once
// WarmUps decides whether a planned move must warm up, and when the warm-up is over. During a warm-up, the
// shard keeps running at its home, while its destination reads ahead in its log. Co-located shards that leave
// the same host warm up together, so that they also move together.
//
// A review is one pass in which the coordinator decides what to change. There is one entry per warm-up. The
// times are not stored in the table, so they start again under a new coordinator.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/sharding/allocation/coordinator_state.hpp"

namespace shoal::sharding {

class WarmUps {
 public:
  // For shards that warm up together, the highest value applies.
  enum class Outcome : std::uint8_t {
    ready,    // the reader has caught up, or has read for `warm_up_ms` without reducing its lag
    pending,  // the move waits
    failed,   // the reader has made no progress for `stall_timeout_ms`
  };

  // The state must outlive this object, which changes only its `backoffs`.
  explicit WarmUps(CoordinatorState& known) : known_(known) {}

  // Must be called at the start of each review.
  void begin(std::int64_t now_ms);
  // Whether a planned move of the shard to the member must warm up.
  bool is_needed(ShardKey key, Uid member) const;
  // Requires: the table has a warm-up for the shard.
  Outcome outcome_of(ShardKey key);
  // Returns the time at which an outcome may next change, if no report arrives.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

 private:
  struct Entry {
    Decision decision;
    std::int64_t started_ms = 0;
    std::int64_t period_began_ms = 0;  // a period of `warm_up_ms` that reduces the lag is followed by another
    std::optional<std::int64_t> progressed_ms{};
    std::optional<std::uint64_t> lag_bytes{};
    std::uint64_t earlier_lag_bytes = 0;  // at the start of the period
  };

  std::vector<ShardKey> colocated_on_same_host(ShardKey key) const;
  bool shortens_pause(ShardKey key, Uid member) const;
  Outcome own_outcome_of(ShardKey key, const WarmUp& warm_up);

  CoordinatorState& known_;
  std::map<ShardKey, Entry> entries_;
  std::int64_t now_ms_ = 0;
  std::int64_t wakeup_ms_ = never_ms;
};

}  // namespace shoal::sharding
