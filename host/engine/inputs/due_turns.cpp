#include "host/engine/inputs/due_turns.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "host/engine/inputs/waiting_entities.hpp"

namespace shoal::engine {

namespace {

// A shard runs this many reminders in a row, so that they share log records.
constexpr std::size_t reminders_at_once = 1'024;
constexpr std::size_t rows_swept_a_tick = 32;  // so that a sweep ends even if no rows change
constexpr std::size_t erased_rows_freed_a_tick = 32'768;
constexpr std::uint64_t ticks_a_second = 10;

}  // namespace

bool DueTurns::run_reminders() {
  // Reading due reminders from the store would refill the memory whose eviction their turns wait for.
  ctx_.shared_state.are_reminders_due = ctx_.shared_state.are_rows_full;
  if (ctx_.shards.durable().empty() || ctx_.is_draining() || ctx_.shared_state.are_rows_full) return false;
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  const std::int64_t now_ms = ctx_.turn.abi()->now_ns / ns_per_ms;
  std::size_t ran = 0;
  std::size_t first = 0;
  reminded_.clear();
  ctx_.shards.for_each_awake_durable([&](Shard& shard) {
    reminded_.push_back(&shard);
    if (shard.journal()->log_shard() == last_reminded_) first = reminded_.size();
  });
  for (std::size_t i = 0; i < reminded_.size(); ++i) {
    if (ctx_.slice.is_over()) {
      ctx_.shared_state.are_reminders_due = true;
      break;
    }
    Shard& shard = *reminded_[(first + i) % reminded_.size()];
    const std::size_t of_shard = run_reminders(shard, now_ms);
    if (of_shard > 0) last_reminded_ = ctx_.shards.use(shard)->journal()->log_shard();
    ran += of_shard;
  }
  return ran > 0;
}

std::size_t DueTurns::run_reminders(Shard& shard, std::int64_t now_ms) {
  std::size_t ran = 0;
  for (; shard.may<Work::reminder>() && !shard.wakeups().awaits_many_states(now_ms); ++ran) {
    const auto due = shard.journal()->reminders().due(now_ms);
    if (!due) break;
    if (ran == reminders_at_once || (ran > 0 && ctx_.slice.ends_with_turn()) ||
        !outflow_.prepare_own_turn()) {
      ctx_.shared_state.are_reminders_due = true;
      break;
    }
    const MeasuredTurn measured = ctx_.measured(shard);
    outflow_.messages().settle_own(shard, shard.wakeups().run_reminder(ctx_.turn, *due));
  }
  // Alarms that back-pressure has stopped must get the free capacity before more input does.
  const Reminders& reminders = shard.journal()->reminders();
  if (reminders.has_due_alarm() || (reminders.has_due_in_store(now_ms) && shard.may<Work::reminder>()))
    ctx_.shared_state.are_reminders_due = true;
  return ran;
}

void DueTurns::start_remembered() {
  if (ctx_.is_draining()) return;
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.remembers()) start_remembered(type);
  }
}

// A start costs (ticks per second × lanes) credits. Unused credit is not carried over to the next tick,
// except for a fraction of one start.
void DueTurns::start_remembered(const LaneType& type) {
  const std::uint64_t cost = ticks_a_second * ctx_.options.lane_count;
  const std::uint64_t starts_a_second = type.plan.policy.remembered_starts_a_second;
  std::uint64_t& credit = start_credits_[type.name->number];
  credit = std::min(credit + starts_a_second, starts_a_second + cost - 1);
  if (credit < cost) return;
  const Outflow::Turns turns(outflow_);
  type.for_each_shard([&](Shard& shard) {
    if (!shard.may<Work::activation>()) return;
    const std::size_t shards_left = type.shards.size() - shard.id().value;
    const auto share = static_cast<std::uint32_t>((credit / cost + shards_left - 1) / shards_left);
    credit -= cost * shard.wakeups().start_remembered(
                         ctx_.turn, share, [this] { return outflow_.prepare_own_turn(); },
                         [&](const TurnResult& result) { outflow_.messages().settle_own(shard, result); });
  });
}

void DueTurns::start_workers() {
  ctx_.shared_state.are_workers_due = false;
  if (worker_holds_ > 0 || ctx_.is_draining()) return;
  for (const LaneType& type : ctx_.shards.types()) {
    if (!type.plan.policy.has_workers) continue;
    const Outflow::Turns turns(outflow_);
    type.for_each_shard([this](Shard& shard) {
      start_worker(shard, shard.worker()->id());
      const std::string_view stand_in = shard.worker()->stand_in_id();
      if (shard.generations().has_stand_ins() && !shard.guard().bars_fallback(stand_in))
        start_worker(shard, stand_in);
    });
  }
}

void DueTurns::start_worker(Shard& shard, std::string_view id) {
  if (!shard.may<Work::activation>() || !shard.wakeups().lacks_worker(id) || !outflow_.prepare_own_turn())
    return;
  const MeasuredTurn measured = ctx_.measured(shard);
  outflow_.messages().settle_own(shard, shard.wakeups().start_worker(ctx_.turn, id));
}

void DueTurns::passivate_idle() {
  const Outflow::Turns turns(outflow_);
  for (const LaneType& type : ctx_.shards.types()) {
    type.for_each_awake_with_readers([this](Shard& shard) {
      shard.passivation().passivate_idle(ctx_.turn, [&] { return outflow_.may_passivate(shard); });
      if (!shard.is_durable()) return;
      shard.journal()->rows().free_erased(erased_rows_freed_a_tick);
      shard.journal()->reminders().free_erased(erased_rows_freed_a_tick);
      if (shard.is_closing()) return;
      Rows& rows = shard.journal()->rows();
      shard.journal()->tables().update_horizon();
      if (!rows.has_holes() || shard.states().is_store_open()) rows.sweep(rows_swept_a_tick);
      shard.passivation().passivate_expired(ctx_.turn, [&] { return outflow_.may_passivate(shard); });
    });
  }
}

void DueTurns::publish_workers(const LaneType& type) const {
  const std::int64_t now_ms = ctx_.steady_ns() / ns_per_ms;
  std::uint64_t failing = 0;
  std::string first;
  type.for_each_shard([&](const Shard& shard) {
    std::string text = shard.worker()->failure_text(now_ms);
    if (!text.empty() && failing++ == 0) first = std::move(text);
  });
  type.plan.counters->worker_failure.show(std::move(first));
  type.plan.counters->failing_workers.store(failing, std::memory_order_relaxed);
}

// An operator ends the warning by giving up the order of timestamps.
void DueTurns::publish_reordered(const LaneType& type) {
  std::uint64_t reordered = 0;
  type.for_each_awake([&](const Shard& shard) {
    if (!shard.is_open()) return;
    Annotations& annotations = shard.journal()->annotations();
    if (!type.plan.policy.joins_by_timestamp) annotations.set({Annotations::Kind::reordered, {}, 0});
    reordered += annotations.value(Annotations::Kind::reordered);
  });
  type.plan.counters->reordered_in_logs.store(reordered, std::memory_order_relaxed);
}

void DueTurns::show() const {
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.counters != nullptr && type.plan.policy.has_workers) publish_workers(type);
    if (type.plan.counters != nullptr) publish_waiting_entities(type);
    if (type.plan.counters == nullptr || type.plan.policy.durability == Durability::none ||
        !ctx_.ticks.is_full)
      continue;
    publish_reordered(type);
    std::uint64_t reminders = 0;
    std::uint64_t rows = 0;
    std::uint64_t row_bytes = 0;
    std::uint64_t remembered = 0;
    std::uint64_t to_start = 0;
    type.for_each_awake([&](const Shard& shard) {
      reminders += shard.journal()->reminders().size();
      rows += shard.journal()->rows().size();
      remembered += shard.journal()->remembered().size();
      to_start += shard.journal()->remembered().waiting();
    });
    type.for_each_awake_with_readers([&](const Shard& shard) {
      row_bytes += shard.journal()->rows().bytes() + shard.journal()->reminders().bytes();
    });
    type.plan.counters->rows.store(rows, std::memory_order_relaxed);
    type.plan.counters->row_bytes.store(row_bytes, std::memory_order_relaxed);
    Generations& generations = type.memory->generations;
    const Side newest =
        generations.are_two() && !generations.is_standby() ? generations.new_side() : generations.old_side();
    type.plan.counters->state_outside_events = generations.usage(newest).changes_state_outside_events ? 1 : 0;
    type.plan.counters->large_states.show(type.memory->saves.warning(ctx_.turn.steady_now_ns()));
    type.plan.counters->reminders.store(reminders, std::memory_order_relaxed);
    type.plan.counters->remembered.store(remembered, std::memory_order_relaxed);
    type.plan.counters->to_start.store(to_start, std::memory_order_relaxed);
  }
}

}  // namespace shoal::engine
