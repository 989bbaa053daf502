#include "host/engine/shards/shard_waits.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::engine {

namespace {

// After this many failures, further attempts to open a shard no longer count as progress.
constexpr std::uint32_t failed_claims_max = 2;

// Returns a number that changes with the shard's progress, or nullopt if the shard does not wait for storage.
// Shards are recovered a few at a time, so any recovery on the lane is progress for all that are opening.
// So is a write of the store for which the replay waits.
std::optional<std::uint64_t> storage_progress(const LaneContext& ctx, const ShardTable::Durable& durable,
                                              const StoreBacklog& backlog, std::uint64_t recovery_steps) {
  const LogOwnership& log = durable.shard->journal()->log_ownership();
  if (durable.shard->is_preparing()) return std::nullopt;
  if (!log.is_open() && durable.claims_failed >= failed_claims_max) return 0;
  if (!log.is_open()) return recovery_steps + (backlog.holds_replay() ? backlog.writes() : 0);
  if (log.awaits_commit() || ctx.counters.log_full != 0) return log.committed();
  if (backlog.is_full()) return backlog.writes();
  return std::nullopt;
}

}  // namespace

void publish_shard_waits(LaneContext& ctx, const LaneSources& sources, const StoreBacklog& backlog,
                         std::uint64_t recovery_steps) {
  count(ctx.counters.ticks);
  for (const auto& reader : sources.readers()) {
    for (const auto& partition : reader->partitions()) {
      if (!partition->shard().is_durable()) continue;
      std::uint32_t& of_shard = ctx.shards.durable(partition->shard()).starved_ticks;
      of_shard = std::max(of_shard, partition->starved_ticks());
    }
  }
  for (auto& [key, durable] : ctx.shards.durable()) {
    const auto progress = storage_progress(ctx, durable, backlog, recovery_steps);
    const bool waits = std::exchange(durable.storage_progress, progress) == progress && progress;
    durable.waited_ticks = waits ? durable.waited_ticks + 1 : 0;
    const std::uint32_t starved_ticks = std::exchange(durable.starved_ticks, 0);
    ShardWait wait{ShardWait::For::storage, durable.waited_ticks};
    if (starved_ticks > wait.ticks) wait = {ShardWait::For::records, starved_ticks};
    if (durable.is_damaged) wait.what = ShardWait::For::repair;
    if (const auto& loads = ctx.shards.find(durable.shard->type_number())->plan.loads)
      (*loads)[durable.shard->id().value].wait.store(wait, std::memory_order_relaxed);
  }
}

}  // namespace shoal::engine
