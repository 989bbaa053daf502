#include "host/engine/inputs/crash_run.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdint>

#include "host/engine/outputs/lane_checkpoints.hpp"
#include "host/engine/turns/turn_identity.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t deferred_at_once = 256;          // per shard
constexpr std::int64_t deferred_slice_ns = 2'000'000;  // after that, each shard gets only one step

bool has_open_log(const Shard& shard) { return shard.is_durable() && shard.is_open(); }

TurnTrace& trace_of(const Shard& shard) { return shard.journal()->crashes().trace(); }

}  // namespace

void replay_crashes(LaneContext& ctx, Shard& shard, const journal::Crashes& record) {
  shard.journal()->crashes().replay(record);
  if (ctx.options.crashes == nullptr || record.crashes.empty()) return;
  ctx.options.crashes->merge_encoded(record.crashes);
  shard.follow_crashes();
}

void open_crash_log(LaneContext& ctx, Shard& shard) {
  CrashBoard* board = ctx.options.crashes;
  if (board == nullptr) return;
  ShardJournal& journal = *shard.journal();
  if (const auto blamed = journal.crashes().open(*board->list(), ctx.steady_ns())) board->merge(*blamed);
  shard.follow_crashes();
  shard.guard().set_traced(trace_of(shard).is_tracing());
  if (trace_of(shard).is_tracing() && ctx.shared_state.trace_lines.admits()) {
    spdlog::info(
        "type {} shard {}: its host has died twice within a minute; in case a message is the cause, it notes "
        "each one in the journal before handling it, which is slower, until it has caught up",
        shard.type().name, shard.id().value);
  }
}

void CrashRun::follow_changes() {
  version_ = board_->version();
  const auto crashes = board_->list();
  ctx_.shards.for_each([&](Shard& shard) {
    shard.follow_crashes();
    if (!has_open_log(shard)) return;
    shard.journal()->append_progress();
    shard.journal()->crashes().append_new(*crashes);
    has_appended_ = true;
  });
  for (const LaneType& type : ctx_.shards.types()) publish_parked(type);
  submit();
}

void CrashRun::tick() {
  if (board_ == nullptr) return;
  if (const std::uint64_t more = ctx_.shared_state.trace_lines.take_suppressed(); more > 0)
    spdlog::info("lane {}: {} more shards log their turns before they run them", ctx_.options.index.value,
                 more);
  ctx_.begin_turns(ctx_.steady_ns());
  for (const LaneType& type : ctx_.shards.types()) {
    const Generations& generations = type.memory->generations;
    const bool has_changed =
        std::exchange(attempts_[type.name->number], generations.attempt()) != generations.attempt();
    if (has_changed || generations.are_two())
      type.for_each_shard([](Shard& shard) { shard.follow_crashes(); });
    type.for_each_awake([&](Shard& shard) {
      if (!has_open_log(shard)) return;
      shard.recover_unparked();
      if (trace_of(shard).expire(ctx_.turn.steady_now_ns())) append_note(shard);
      defer_reminder(shard);
    });
    publish_parked(type);
  }
  if (has_appended_) submit();
}

void CrashRun::publish_parked(const LaneType& type) const {
  std::uint64_t parked = 0;
  type.for_each_awake([&parked](const Shard& shard) { parked += shard.guard().parked().size(); });
  if (const auto& configured = type.plan.policy.parked) {
    for (const std::string& id : *configured) {
      const Shard* shard = type.find(type.plan.placement->home(to_bytes(id)));
      if (shard != nullptr && !shard->guard().parked().contains(id)) ++parked;
    }
  }
  type.memory->set_guarded(parked);
}

bool CrashRun::is_drained() const {
  return std::ranges::all_of(deferring(), [](const Shard* shard) { return shard->guard().is_held(); });
}

bool CrashRun::run_deferred() {
  ctx_.begin_turns(ctx_.steady_ns());
  const std::int64_t until_ns = ctx_.turn.steady_now_ns() + deferred_slice_ns;
  needs_retry_ = false;
  bool has_worked = false;
  for (Shard* shard : ctx_.shared_state.lists.take(ShardList::deferring)) {
    for (std::size_t i = 0; i < deferred_at_once && !outflow_.must_release() && step(*shard); ++i) {
      has_worked = true;
      if (ctx_.steady_ns() >= until_ns) break;
    }
    DeferredTurns& deferred = shard->deferred();
    deferred.is_listed =
        !deferred.queue.empty() ||
        (has_open_log(*shard) && (trace_of(*shard).holds_lock() || trace_of(*shard).note().turn));
    if (deferred.is_listed) deferring().push_back(shard);
  }
  submit();
  return has_worked;
}

// Returns false if the shard has to wait, or has nothing left.
bool CrashRun::step(Shard& shard) {
  DeferredTurns& deferred = shard.deferred();
  if (has_open_log(shard) && !step_traced(shard)) return false;
  if (deferred.queue.empty() || shard.guard().is_held()) return false;
  const DeferredTurn next = deferred.queue.front();
  const MeasuredTurn measured = ctx_.measured(shard);
  if (shard.is_open() && !shard.is_closing() &&
      !std::visit([&](const auto& turn) { return try_run(shard, turn); }, next))
    return false;
  deferred.queue.pop_front();
  return true;
}

// Returns false while the shard waits for the commit of a note.
bool CrashRun::step_traced(Shard& shard) {
  TurnTrace& trace = trace_of(shard);
  DeferredTurns& deferred = shard.deferred();
  // Tracing must neither delay a shutdown nor make messages overflow their queues.
  const TypeMemory& memory = *ctx_.shards.find(shard.type_number())->memory;
  if (ctx_.is_draining() || memory.retained_message_bytes() > type_retained_bytes_max / 2)
    trace.stop_tracing();
  shard.guard().set_traced(trace.is_tracing());
  if ((deferred.queue.empty() || shard.guard().is_held() || !trace.is_tracing()) && trace.withdraw())
    append_note(shard);
  if (shard.journal()->committed() < shard.journal()->crashes().noted())
    return !trace.is_tracing() || !(deferred.awaits_commit || trace.holds_lock());
  deferred.awaits_commit = false;
  trace.on_committed(board_->solo_lock());
  return true;
}

bool CrashRun::may_run(Shard& shard, std::string_view id, TurnIdentity identity) {
  if (!shard.blockers<Work::turn>().has_any(crash_gate)) return true;
  const Generations& generations = shard.generations();
  const Crash turn{
      ctx_.options.host_number, ctx_.turn.abi()->now_ns / ns_per_ms,
      board_->member(),         std::string(module_file_of(generations[generations.side_of(hash_of(id))])),
      shard.type_number(),      shard.id(),
      std::string(id),          identity};
  const TurnTrace::Step next = trace_of(shard).before(turn, board_->solo_lock(), ctx_.steady_ns());
  if (next == TurnTrace::Step::wait) needs_retry_ = true;
  if (next == TurnTrace::Step::commit) {
    append_note(shard);
    shard.deferred().awaits_commit = true;
  }
  return next == TurnTrace::Step::run;
}

// Each `try_run` returns false if the turn stays in the queue.
bool CrashRun::try_run(Shard& shard, const EntityRef& ready) {
  if (shard.blockers<Work::turn>().has_any(crash_gate)) {
    const OwnedInput* next = shard.next_waiting(ready);
    if (next == nullptr) return true;
    if (!may_run(shard, shard.id_of(ready), identify(**next))) return false;
    settler_.run(shard, ready, shard.take_deferred(ready));
    after_turn(shard);
  }
  shard.make_ready(ready);
  return true;
}

bool CrashRun::try_run(Shard& shard, const TimerQueue::Due& due) {
  const std::string_view id = shard.id_of(due.payload.owner);
  if (id.empty()) return true;
  if (!may_run(shard, id, {})) return false;
  outflow_.messages().settle_own(shard, shard.own_turns().run_deferred_timer(ctx_.turn, due));
  after_turn(shard);
  return true;
}

bool CrashRun::try_run(Shard& shard, NextReminder) {
  const auto due = shard.journal()->reminders().due(ctx_.turn.abi()->now_ns / ns_per_ms);
  const bool fires = due && !ctx_.is_draining() &&
                     shard.blockers<Work::reminder>().without(crash_gate).empty() &&
                     outflow_.capacity().for_own_turn();
  // A reminder that is only postponed must not clear its entity of suspicion.
  const bool runs = fires && shard.wakeups().can_remind(*due);
  if (runs && !may_run(shard, due->entity, {})) return false;
  shard.deferred().has_reminder = false;
  if (!fires) return true;
  outflow_.messages().settle_own(shard, shard.wakeups().run_reminder(ctx_.turn, *due));
  if (runs) after_turn(shard);
  defer_reminder(shard);
  return true;
}

void CrashRun::defer_reminder(Shard& shard) const {
  if (trace_of(shard).is_tracing() && shard.journal()->reminders().due(ctx_.turn.abi()->now_ns / ns_per_ms) &&
      !std::exchange(shard.deferred().has_reminder, true))
    shard.defer(NextReminder{});
}

void CrashRun::after_turn(Shard& shard) {
  if (trace_of(shard).after_turn()) append_note(shard);
}

void CrashRun::append_note(Shard& shard) {
  shard.journal()->append_progress();
  shard.journal()->crashes().append_note();
  shard.guard().set_traced(trace_of(shard).is_tracing());
  has_appended_ = true;
}

// The notes go first, because a lease must not start later than the submission of its record.
void CrashRun::submit() {
  if (std::exchange(has_appended_, false)) submit_appended(ctx_, CommitWait::caller);
  outflow_.release();
}

}  // namespace shoal::engine
