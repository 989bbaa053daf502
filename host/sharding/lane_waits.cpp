#include "host/sharding/lane_waits.hpp"

#include <algorithm>

#include "host/engine/lane.hpp"
#include "host/sharding/conversion.hpp"

namespace shoal::host_sharding {

using sharding::Stall;

sharding::Waits LaneWaits::sample(const sharding::Region& region, std::int64_t now_ms) {
  sharding::Waits waits;
  for (std::uint32_t index = 0; index < lanes_.count(); ++index) {
    const engine::Lane& lane = lanes_.lane(LaneIndex{index});
    const Thread& thread = follow(lane.turn_watch(), lane.counters().ticks, now_ms);
    waits.lane_ms = std::max(waits.lane_ms, now_ms - thread.since_ms);
  }
  for (const auto& type : lanes_.types()) {
    const std::int64_t pool_ms = type->pool ? hung_ms(*type->pool, now_ms) : 0;
    const sharding::TypeNumber number = to_sharding(type->number);
    const auto end = region.entries().lower_bound({number, ShardId{type->shard_count}});
    for (auto at = region.entries().lower_bound({number, ShardId{0}}); at != end; ++at) {
      if (at->second.shard.phase > sharding::Phase::closing) continue;
      if (type->pool) waits.oldest_turns_ms.emplace(at->first, oldest_turn_ms(*type->pool, at->first));
      sharding::Waits::Shard wait = wait_of(*type, at->first, now_ms);
      if (pool_ms > wait.for_ms) wait = {Stall::pool, pool_ms};
      // The published wait may be from the shard's previous stay on this host.
      wait.for_ms = std::min(wait.for_ms, now_ms - at->second.since_ms);
      if (wait.for_ms > 0) waits.shards.emplace(at->first, wait);
    }
  }
  return waits;
}

const LaneWaits::Thread& LaneWaits::follow(const engine::TurnWatch& watch, std::uint64_t ticks,
                                           std::int64_t now_ms) {
  Thread& thread = threads_[&watch];
  const std::optional<engine::TurnWatch::Snapshot> turn = watch.current();
  const std::pair progress(ticks, turn ? turn->turn : 0);
  if (thread.progress == progress) return thread;
  thread = {progress, now_ms, std::nullopt};
  if (turn) thread.running = {to_sharding(turn->type), turn->shard};
  return thread;
}

// Returns for how long every thread of the pool has been in its current turn.
std::int64_t LaneWaits::hung_ms(const engine::BlockingPool& pool, std::int64_t now_ms) {
  std::int64_t shortest_ms = sharding::never_ms;
  for (std::uint32_t index = 0; index < pool.threads(); ++index) {
    const Thread& thread = follow(pool.watch(index), 0, now_ms);
    shortest_ms = std::min(shortest_ms, thread.running ? now_ms - thread.since_ms : 0);
  }
  return shortest_ms;
}

// Requires: `hung_ms` has followed the pool's threads.
std::int64_t LaneWaits::oldest_turn_ms(const engine::BlockingPool& pool, sharding::ShardKey key) const {
  std::int64_t oldest_ms = sharding::never_ms;
  for (std::uint32_t index = 0; index < pool.threads(); ++index) {
    const Thread& thread = threads_.at(&pool.watch(index));
    if (thread.running == key) oldest_ms = std::min(oldest_ms, thread.since_ms);
  }
  return oldest_ms;
}

sharding::Waits::Shard LaneWaits::wait_of(const engine::OpenType& type, sharding::ShardKey key,
                                          std::int64_t now_ms) const {
  const engine::TurnWatch& watch = lanes_.lane(type.placement->lane_of(key.shard)).turn_watch();
  const Thread& lane = threads_.at(&watch);
  if (const std::int64_t lane_ms = now_ms - lane.since_ms; lane_ms > 0) {
    // A turn that hangs in a read of this host's disk would run on another host.
    const std::int64_t read_since_ms = watch.store_since_ns() / engine::ns_per_ms;
    if (read_since_ms != 0 && 2 * (now_ms - read_since_ms) >= lane_ms) return {Stall::journal, lane_ms};
    if (!lane.running) return {Stall::lane, lane_ms};
    if (lane.running == key) return {Stall::own, lane_ms};
  }
  using For = engine::ShardWait::For;
  const engine::ShardWait wait = (*type.loads)[key.shard.value].wait.load(std::memory_order_relaxed);
  const Stall stall = wait.what == For::storage   ? Stall::journal
                      : wait.what == For::records ? Stall::source
                                                  : Stall::own;
  return {stall, wait.ticks * engine::tick_interval.count()};
}

}  // namespace shoal::host_sharding
