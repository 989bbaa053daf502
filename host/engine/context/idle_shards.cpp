#include "host/engine/context/idle_shards.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

constexpr std::uint64_t sleeping_shards_min = 128;  // on a smaller lane, each tick is full
// Full ticks are spaced so that they visit this many shards for each tick, on average.
constexpr std::uint64_t shards_a_tick = 32;
constexpr std::uint64_t full_tick_interval_max = 50;
constexpr std::int64_t sleep_ms_max = 3'600'000;

bool has_tick_work(Shard& shard, std::int64_t steady_ms) {
  ShardTells& tells = shard.tells();
  const Blockers blockers = shard.blockers<Work::reliable_tell>() | shard.blockers<Work::consumed_record>();
  return !blockers.without({Blocker::recovering}).empty() || shard.breaker().is_tripped(steady_ms) ||
         !shard.guard().parked().empty() || shard.retrying().count > 0 ||
         !shard.input_skips().waiting.stashes().empty() || !shard.unrecovered().all().empty() ||
         shard.unrecovered().needs_whole_log() || tells.windows().size() > 0 ||
         tells.windows().has_urgent_notes() || tells.arrivals().has_waiting_senders() ||
         !tells.forwards().all().empty();
}

// A shard that is opening needs no ticks, because each of its steps begins with a result of its log.
bool has_durable_tick_work(LaneContext& ctx, Shard& shard) {
  ShardJournal& log = *shard.journal();
  const bool is_opening = log.phase() == ShardJournal::Phase::claiming || log.is_recovering();
  return (!log.is_open() && (!is_opening || ctx.shards.durable(shard).is_damaged)) ||
         log.committed() < log.needed() || !log.held().parts.empty() || log.positions().has_unlogged() ||
         log.annotations().has_unlogged() || log.asks().size() > 0 || log.emits().awaits_reports() ||
         !log.emits().refused().all().empty() || !log.transactions().stall().empty() ||
         (log.transactions().is_on() && !log.emits().is_done_noted()) ||
         log.crashes().trace().note().is_watched || shard.guard().is_traced() || log.rows().has_work() ||
         log.checkpoint().is_due() || log.checkpoint().is_under_way() ||
         shard.light_checkpoint().is_under_way() || shard.states().has_writes() ||
         shard.reloads().wanted() > shard.reloads().finished();
}

}  // namespace

std::int64_t idle_until_ms(LaneContext& ctx, Shard& shard, std::int64_t unix_ms) {
  if (has_tick_work(shard, unix_ms - ctx.wall_clock_ahead_ns / ns_per_ms)) return 0;
  if (shard.is_durable() && has_durable_tick_work(ctx, shard)) return 0;
  const std::int64_t until_ms = unix_ms + std::min({shard.passivation().pause_max_ms(),
                                                    shard.requests().window().ms_to_expiry(), sleep_ms_max});
  if (!shard.is_durable()) return until_ms;
  ShardTables& tables = shard.journal()->tables();
  return std::min({until_ms, tables.reminders.idle_until_ms(), tables.keys.idle_until_ms()});
}

// A shard wakes one tick early, because the turns of a tick read the clock again.
void wake_due_shards(LaneContext& ctx, std::int64_t unix_ms) {
  const bool is_due = ++ctx.ticks.count >= ctx.ticks.next_full;
  std::uint64_t shards = 0;
  ctx.ticks.is_full = true;
  for (const LaneType& type : ctx.shards.types()) {
    for (ShardId id{0}; id.value < type.shards.size(); ++id.value) {
      if (type.shards[id.value] == nullptr) continue;
      if (is_due || type.wake_ms[id.value] <= unix_ms + tick_interval.count()) type.wake(id);
      ctx.ticks.is_full = ctx.ticks.is_full && type.wake_ms[id.value] <= LaneType::unused;
      ++shards;
    }
  }
  const std::uint64_t interval =
      shards < sleeping_shards_min ? 1 : std::min(shards / shards_a_tick, full_tick_interval_max);
  if (is_due) ctx.ticks.next_full = ctx.ticks.count + ctx.options.full_tick_interval.value_or(interval);
}

void put_idle_shards_to_sleep(LaneContext& ctx, std::int64_t unix_ms) {
  if (ctx.ticks.next_full <= ctx.ticks.count + 1) return;
  for (const auto& list : ctx.shared_state.lists.all()) {
    for (const Shard* shard : list) ctx.shards.use(*shard);
  }
  for (const LaneType& type : ctx.shards.types()) {
    std::erase_if(type.awake, [&](ShardId id) {
      if (std::exchange(type.wake_ms[id.value], LaneType::unused) == LaneType::used) return false;
      const std::int64_t until_ms = idle_until_ms(ctx, *type.shards[id.value], unix_ms);
      if (until_ms > unix_ms + tick_interval.count()) type.wake_ms[id.value] = until_ms;
      return type.wake_ms[id.value] > LaneType::unused;
    });
  }
}

}  // namespace shoal::engine
