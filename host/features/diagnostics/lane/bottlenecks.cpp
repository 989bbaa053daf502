#include "host/features/diagnostics/lane/bottlenecks.hpp"

#include <cmath>
#include <optional>
#include <utility>

namespace shoal::engine {

namespace {

constexpr double ticks_averaged = 20;

// Back-pressure on the whole lane stops all of its partitions.
std::optional<Bottleneck> bottleneck_of_lane(Outflow& outflow) {
  const Capacity capacity = outflow.capacity();
  if (!capacity.in_producer) return Bottleneck::sink;
  if (!capacity.in_log) return outflow.batches().is_full() ? Bottleneck::journal : Bottleneck::store_writes;
  if (!capacity.in_other_lanes || !capacity.in_other_hosts || !outflow.messages().admit_records())
    return Bottleneck::receiver;
  return std::nullopt;
}

// What the records that have been consumed, but have not finished, are waiting for.
Bottleneck bottleneck_in_flight(const LanePartition& partition) {
  if (partition.awaits_retries())
    return partition.shard().retrying().errors.empty() ? Bottleneck::unreadable : Bottleneck::retry;
  if (partition.has_held_records()) return Bottleneck::receiver;
  if (partition.has_stashed()) return Bottleneck::stash;
  if (partition.awaited_messages() > 0) return Bottleneck::receiver;
  if (partition.retained_records() > 0) return Bottleneck::turns;
  return partition.shard().is_durable() ? Bottleneck::journal : Bottleneck::sink;
}

Bottleneck bottleneck_of(const SourceReader& reader, const LanePartition& partition,
                         std::optional<Bottleneck> of_lane) {
  const Blockers blocked = reader.blockers(partition) | partition.shard().blockers<Work::turn>();
  if (of_lane && !blocked.has(Blocker::recovering)) return *of_lane;
  for (const BlockerRule& rule : blocker_rules) {
    if (blocked.has(rule.blocker) && rule.bottleneck != Bottleneck::turns) return rule.bottleneck;
  }
  const bool is_starved = partition.was_empty() && partition.is_assigned() && !reader.is_suspended(partition);
  if (partition.ledger().unfinished() > 0 &&
      (blocked.has_any(partition_limits) || is_starved || partition.is_stuck()))
    return bottleneck_in_flight(partition);
  if (partition.join() == LanePartition::Join::yielding) return Bottleneck::join;
  if (is_starved && partition.counters().forwards_pending > 0) return Bottleneck::receiver;
  return is_starved ? Bottleneck::broker : Bottleneck::turns;
}

void publish_sizes(const LaneType& type) {
  std::uint64_t memory_bytes = 0;
  std::uint64_t resident_row_bytes = 0;
  type.for_each_awake_with_readers([&](Shard& shard) {
    memory_bytes += shard.memory_bytes();
    if (shard.is_durable() && !shard.states().ledger().has_store())
      resident_row_bytes += shard.journal()->rows().bytes() + shard.journal()->reminders().bytes();
  });
  type.plan.counters->memory_bytes = memory_bytes;
  type.plan.counters->resident_row_bytes = resident_row_bytes;
}

// A shard whose claims fail has a health issue of its own.
void publish_recoveries(LaneContext& ctx, const LaneType& type) {
  std::uint64_t shards = 0;
  double unread = 0;
  for (const auto& shard : type.shards) {  // those that are opening may be asleep
    if (type.plan.counters->shards_closed == 0) break;
    if (shard == nullptr || !shard->is_durable()) continue;
    const LogOwnership& log = shard->journal()->log_ownership();
    const bool is_claiming =
        log.phase() == LogOwnership::Phase::claiming && ctx.shards.durable(*shard).claims_failed == 0;
    if (!is_claiming && log.phase() != LogOwnership::Phase::recovering) continue;
    ++shards;
    unread += log.unread_share();
  }
  type.plan.counters->unreplayed_millionths = static_cast<std::uint64_t>(unread * 1e6);
  type.plan.counters->shards_recovering = shards;
}

}  // namespace

void publish_bottlenecks(const LaneSources& sources, Outflow& outflow) {
  if (sources.readers().empty()) return;
  const std::optional<Bottleneck> of_lane = bottleneck_of_lane(outflow);
  for (const auto& reader : sources.readers()) {
    for (const auto& partition : reader->partitions()) {
      partition->counters().bottleneck.store(bottleneck_of(*reader, *partition, of_lane),
                                             std::memory_order_relaxed);
      partition->end_tick();
    }
  }
}

void LaneGauges::tick() {
  publish_bottlenecks(sources_, outflow_);
  ctx_.counters.waiting.outbox_bytes = ctx_.outbox().bytes();
  ctx_.counters.waiting.outgoing_bytes = ctx_.outgoing().bytes() + outflow_.messages().router().bytes();
  ctx_.counters.waiting.asks = outflow_.messages().asks().size();
  ctx_.counters.waiting.timers = ctx_.shared_state.timers.size();
  ctx_.counters.store_backlog_bytes = outflow_.backlog().bytes();
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.counters == nullptr) continue;
    if (ctx_.ticks.is_full) publish_sizes(type);
    publish_recoveries(ctx_, type);
  }
  if (ctx_.log == nullptr) return;
  const journal::LogSpace space = ctx_.log->space();
  ctx_.counters.log_bytes = space.bytes;
  ctx_.counters.log_freed_bytes = space.freed_bytes;
  ctx_.counters.log_delay_ms =
      static_cast<std::uint64_t>(outflow_.batches().delay_ns(durable_.polled_ns()) / ns_per_ms);
  ctx_.counters.log_queued_ms =
      static_cast<std::uint64_t>(ctx_.pacer.queued_ns(durable_.polled_ns()) / ns_per_ms);
  publish_store_wait();
}

// Only committed data goes to the store, so it is not to blame while the log is behind.
void LaneGauges::publish_store_wait() {
  const StoreBacklog& backlog = outflow_.backlog();
  const bool awaits_log = ctx_.counters.log_full != 0 || ctx_.counters.log_delay_ms >= 1'000;
  const bool waits = (backlog.is_full() || backlog.holds_replay()) && !awaits_log;
  store_wait_share_ += ((waits ? 1 : 0) - store_wait_share_) / ticks_averaged;
  const bool has_written = std::exchange(store_writes_, backlog.writes()) != backlog.writes();
  const std::int64_t now_ns = durable_.polled_ns();
  if (!waits || has_written || store_moved_ns_ == 0) store_moved_ns_ = now_ns;
  ctx_.counters.store_wait_percent = static_cast<std::uint64_t>(std::lround(store_wait_share_ * 100));
  ctx_.counters.store_stall_ms = static_cast<std::uint64_t>((now_ns - store_moved_ns_) / ns_per_ms);
}

}  // namespace shoal::engine
