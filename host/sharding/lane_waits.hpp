#pragma once
// LaneWaits collects what this host's shards are waiting for. It reads what the lanes publish, and detects
// hung lanes and blocking pools, which publish nothing. It never waits for them.
//
// It is not thread-safe, and holds one entry per lane and pool thread.

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "cluster/sharding/health/stall_watch.hpp"
#include "host/engine/group/lane_group.hpp"

namespace shoal::host_sharding {

class LaneWaits {
 public:
  explicit LaneWaits(const engine::LaneGroup& lanes) : lanes_(lanes) {}

  // Returns the longest time for which any lane has been hung, and what each waiting shard of `region` (this
  // host's shards) waits for, and for how long. Call this periodically: a thread's hang is measured from the
  // last call that saw the thread make progress.
  sharding::Waits sample(const sharding::Region& region, std::int64_t now_ms);

 private:
  // What was last observed of a lane or pool thread. A turn is one handler call.
  struct Thread {
    std::optional<std::pair<std::uint64_t, std::uint64_t>> progress;  // its ticks, and its turn's number
    std::int64_t since_ms = 0;
    std::optional<sharding::ShardKey> running;  // the shard whose turn it is in
  };

  const Thread& follow(const engine::TurnWatch& watch, std::uint64_t ticks, std::int64_t now_ms);
  std::int64_t hung_ms(const engine::BlockingPool& pool, std::int64_t now_ms);
  std::int64_t oldest_turn_ms(const engine::BlockingPool& pool, sharding::ShardKey key) const;
  sharding::Waits::Shard wait_of(const engine::OpenType& type, sharding::ShardKey key,
                                 std::int64_t now_ms) const;

  const engine::LaneGroup& lanes_;
  std::map<const engine::TurnWatch*, Thread> threads_;
};

}  // namespace shoal::host_sharding
