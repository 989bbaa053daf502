#include "host/engine/outputs/lane_checkpoints.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "host/engine/outputs/log_retention.hpp"
#include "host/process/free_memory.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t shard_bytes_a_tick = 256 * 1024;
constexpr std::size_t stored_bytes_a_tick = 1024 * 1024;
constexpr std::size_t lane_bytes_a_tick = 4 * 1024 * 1024;
// The allocator caches freed memory for as long as the lane is idle, so it is told to release that of erased
// entities. The delay lets their tombstones reach the state store first.
constexpr std::int64_t release_memory_delay_ns = 2'000'000'000;

// Requests a checkpoint from the shard that pins too much of the log.
void want_checkpoint(LaneContext& ctx) {
  LogRetention retention(ctx.options.checkpoint_bytes);
  Shard* next = nullptr;
  for (const auto& [key, durable] : ctx.shards.durable()) {
    Shard* shard = durable.shard;
    if (shard->is_open() &&
        retention.add(ctx.log->retained_bytes(key), shard->journal()->checkpoint().bytes()))
      next = shard;
  }
  if (!retention.wants_checkpoint()) return;
  next->journal()->checkpoint().request();
  ctx.ticks.next_full = 0;
}

// Rows are cheap to write and may be many, so a shard that has them uses its whole share of the tick. A scan
// of the store takes one step per tick, which therefore has that size.
void write_checkpoint(LaneContext& ctx, Shard& shard, std::size_t share) {
  ShardJournal& journal = *shard.journal();
  const bool reads_store = journal.tables().has_holes() || !shard.states().ledger().knows_ids();
  if (reads_store) share = std::min(share, stored_bytes_a_tick);
  const bool has_many_rows =
      reads_store || journal.rows().bytes() + journal.tables().keys.bytes() >= shard_bytes_a_tick;
  const std::size_t end = journal.log().total_bytes() + share;
  while (shard.checkpoint().write(reads_store ? share : std::min(share, shard_bytes_a_tick))) {
    if (!has_many_rows || journal.log().total_bytes() + shard_bytes_a_tick > end || !ctx.log->has_capacity())
      return;
  }
}

}  // namespace

void write_checkpoints(LaneContext& ctx, const StoreBacklog& backlog) {
  if (ctx.log == nullptr) return;
  if (!ctx.log->has_capacity() || backlog.is_full()) {
    ctx.ticks.next_full = 0;  // no shard may fall asleep without this work
    return;
  }
  if (ctx.ticks.is_full) want_checkpoint(ctx);
  std::size_t busy = 0;
  ctx.shards.for_each_awake_durable([&busy](const Shard& shard) {
    if (shard.journal()->checkpoint().is_under_way() || shard.journal()->checkpoint().is_due()) ++busy;
  });
  const std::size_t share = lane_bytes_a_tick / std::max(busy, std::size_t{1});
  const std::int64_t now_ns = ctx.steady_ns();
  std::uint64_t growing = 0;
  std::string blocked;
  std::uint64_t damaged = 0;
  std::uint64_t fenced = 0;
  ctx.shared_state.lists[ShardList::checkpointing].clear();
  ctx.shards.for_each_awake_durable([&](Shard& shard) {
    const bool is_damaged = ctx.shards.durable(shard).is_damaged;
    if (is_damaged) ++damaged;
    if (!is_damaged && shard.journal()->is_given_up()) ++fenced;
    if (!shard.is_open()) return;
    shard.journal()->append_unlogged(now_ns);
    if (shard.free_erased()) ctx.release_memory_at_ns = now_ns + release_memory_delay_ns;
    if (!shard.rollout().writes_checkpoint()) write_checkpoint(ctx, shard, share);
    if (shard.journal()->checkpoint().is_under_way())
      ctx.shared_state.lists.add(ShardList::checkpointing, shard);
    if (shard.unrecovered().needs_whole_log() && ++growing == 1) {
      blocked = fmt::format("type {} shard {}: the state of entity {} cannot be read or saved",
                            shard.type().name, shard.id().value, shard.unrecovered().checkpoint_blocker());
    }
  });
  ctx.counters.blocked_checkpoint.show(std::move(blocked));
  ctx.counters.shards_damaged.store(damaged, std::memory_order_relaxed);
  ctx.counters.shards_fenced.store(fenced, std::memory_order_relaxed);
  ctx.counters.shards_growing.store(growing, std::memory_order_relaxed);
  submit_appended(ctx, CommitWait::state);
  if (ctx.release_memory_at_ns == 0 || now_ns < ctx.release_memory_at_ns) return;
  ctx.release_memory_at_ns = 0;
  process::release_free_memory();
}

void catch_up_checkpoints(LaneContext& ctx, const StoreBacklog& backlog) {
  bool has_written = false;
  for (Shard* shard : ctx.shared_state.lists[ShardList::checkpointing]) {
    if (shard->journal()->checkpoint().lag_bytes() < shard_bytes_a_tick || !shard->is_open() ||
        shard->rollout().writes_checkpoint())
      continue;
    if (!ctx.log->has_capacity() || backlog.is_full()) break;
    has_written |= shard->checkpoint().write(shard_bytes_a_tick);
  }
  if (has_written) submit_appended(ctx, CommitWait::state);
}

void submit_appended(LaneContext& ctx, CommitWait wait) {
  ctx.shards.for_each_awake_durable([&](const Shard& shard) {
    if (shard.journal()->has_unsubmitted()) ctx.pacer.add(*shard.journal(), wait);
  });
  ctx.pacer.submit_due();
}

}  // namespace shoal::engine
