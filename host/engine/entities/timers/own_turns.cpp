#include "host/engine/entities/timers/own_turns.hpp"

#include <spdlog/spdlog.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/engine/entities/handler_call.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// The body of a message without fields.
shoal_bytes empty_body(shoal_codec codec) {
  constexpr std::string_view empty_map = "\x80";
  if (codec == SHOAL_CODEC_JSON) return to_bytes(std::string_view("{}"));
  return to_bytes(codec == SHOAL_CODEC_MSGPACK ? empty_map : std::string_view(""));
}

// An entity that is about to stop cannot wait for a retry.
constexpr shoal_status without_retry(shoal_status status) {
  return status == SHOAL_STATUS_RETRY ? shoal_status{SHOAL_STATUS_FAILED} : status;
}

}  // namespace

// Prepares a turn that runs on the lane.
void OwnTurns::enter(Turn& turn, Entity& entity) const {
  context_.prepare(turn, entity, entities_.attachment_of(entity));
  if (context_.journal) context_.journal->enter(turn, ShardEntities::slot(entity));
}

TurnResult OwnTurns::run_scheduled(Turn& turn, Entity& entity, const ScheduledTurn& scheduled) {
  if (context_.blocks()) {
    std::unique_ptr<BlockingTurn> next = context_.blocking->make();
    next->call = call_of(*next->input.emplace(entity.id(), scheduled)->scheduled());
    life_.lend_to_pool(turn, entity, std::move(next));
    return {};
  }
  const WatchedTurn watch = context_.watched(entity.id());
  enter(turn, entity);
  return life_.run_scheduled(turn, entity, false, scheduled);
}

TurnResult OwnTurns::run_stop_message(Turn& turn, const EntityRef& ready) {
  Entity* entity = entities_.at(ready);
  Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  if (attachment == nullptr || !attachment->stop_message_due) return {};
  attachment->stop_message_due = false;
  if (context_.guard().is_parked(entity->id())) return {};
  const MessageNumber number = *context_.policy.stop_message;
  context_.begin(turn, SHOAL_PHASE_RECEIVE, *entity);
  const MessageBody body{modules::MessageType::no_index, number,
                         empty_body(context_.type_of(*entity).message(number).codec)};
  if (context_.blocks()) {
    std::unique_ptr<BlockingTurn> next = context_.blocking->make();
    next->call = [body](const modules::EntityType& type, void* slot, const shoal_turn* abi) {
      return without_retry(call_handler(type, slot, abi, body));
    };
    life_.lend_to_pool(turn, *entity, std::move(next));
    return {};
  }
  const WatchedTurn watch = context_.watched(entity->id());
  enter(turn, *entity);
  const auto [moved, status] = life_.handle(turn, *entity, false, body);
  return life_.own_recorded(turn, *moved, without_retry(status));
}

TurnResult OwnTurns::run_timer(Turn& turn, const TimerQueue::Due& due) {
  const Blockers blocked = context_.blockers<Work::timer>();
  if (!blocked.has(Blocker::crash_tracing) || blocked.has(Blocker::crash_hold)) [[likely]]
    return run_deferred_timer(turn, due);
  context_.defer(due);
  return {};
}

TurnResult OwnTurns::run_deferred_timer(Turn& turn, const TimerQueue::Due& due) {
  const EntityRef& owner = due.payload.owner;
  Entity* entity = entities_.at(owner);
  Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  if (attachment == nullptr) return {};
  if (due.id == attachment->retry_due) {
    life_.retries().expedite(entity->id());
    return {};
  }
  // A timer that a constructor has set waits until the log has been read. Nothing else delays a timer that
  // ends a mode. CrashRun calls this when the turn has been traced.
  const Blockers blocked = context_.blockers<Work::timer>().without({Blocker::crash_tracing});
  const bool is_delayed = !blocked.empty() || context_.guard().is_parked(entity->id()) ||
                          attachment->retries > 0 || !has_object(attachment->mode);
  if (blocked.has(Blocker::recovering) || (is_delayed && due.id != attachment->mode_due)) {
    timers_.postpone(turn, *entity, *attachment, due.id);
    return {};
  }
  if (!context_.blocks()) return fire(turn, *entity, *attachment, due);
  waiting_.add_own(*entity, due);
  return {};
}

// A timer is rescheduled or removed before its turn runs, because the turn may change it.
TurnResult OwnTurns::fire(Turn& turn, Entity& entity, Attachment& attachment, const TimerQueue::Due& due) {
  if (due.id == attachment.receive_timeout_due) return fire_receive_timeout(turn, entity, attachment);
  if (due.id == attachment.mode_due) return end_mode(turn, entity, attachment);
  std::optional<EntityTimer> named = timers_.take_named(turn, entity, attachment, due.id);
  if (!named) return {};
  if (!context_.type_of(entity).behaviour.takes_timers()) {
    if (named->stored_due_ms) return {};  // Wakeups drops and reports it
    context_.begin(turn, SHOAL_PHASE_TIMER, entity);
    TimerChange cancel;
    cancel.name = named->name;
    cancel.cancels = true;
    timers_.change(turn, entity, attachment, cancel);
    return life_.unhandled(turn, entity, false, "on_timer");
  }
  named_ = {.phase = SHOAL_PHASE_TIMER,
            .name = std::move(named->name),
            .continuation_id = named->continuation_id,
            .payload = std::move(named->payload),
            .due_ms = named->stored_due_ms.value_or(0),
            .interval_ms = static_cast<std::uint64_t>(named->interval.count()),
            .is_stored = named->stored_due_ms.has_value()};
  if (context_.journal) return fire_durable(turn, entity);
  context_.begin(turn, SHOAL_PHASE_TIMER, entity);
  return run_scheduled(turn, entity, named_);
}

// The turn of a stored timer removes its reminder. If the turn fails, Wakeups retries it.
TurnResult OwnTurns::fire_durable(Turn& turn, Entity& entity) {
  context_.begin(turn, {entity.id(), &named_});
  if (!named_.is_stored) return run_scheduled(turn, entity, named_);
  const Reminders::Due due{std::string(entity.id()), named_.reminder_name(), named_.due_ms, {}};
  const std::int64_t now_ms = turn.abi()->now_ns / ns_per_ms;
  context_.journal->reminder_fires(due, now_ms);
  const TurnResult result = run_scheduled(turn, entity, named_);
  if (result.reason != DeadLetterReason::none) {
    context_.journal->reminders().pause(due, now_ms);
  } else if (!result.retained) {
    context_.memory->reminder_ran();
  }
  return result;
}

TurnResult OwnTurns::fire_receive_timeout(Turn& turn, Entity& entity, Attachment& attachment) {
  if (!timers_.take_receive_timeout(turn, entity, attachment)) return {};
  context_.begin(turn, SHOAL_PHASE_RECEIVE_TIMEOUT, entity);
  if (!context_.type_of(entity).behaviour.takes_receive_timeouts()) {
    timers_.set_receive_timeout(turn, entity, attachment, {});
    return life_.unhandled(turn, entity, false, "on_receive_timeout");
  }
  return run_scheduled(turn, entity, {SHOAL_PHASE_RECEIVE_TIMEOUT});
}

// An entity that has not stopped after its stop message is stopped now. One that was backing off may run.
TurnResult OwnTurns::end_mode(Turn& turn, Entity& entity, Attachment& attachment) {
  attachment.mode_due = {};
  if (attachment.mode == EntityMode::stopping) {
    note_stop_timeout(entity);
    const WatchedTurn watch = context_.watched(entity.id());
    context_.begin(turn, SHOAL_PHASE_STOP, entity);
    life_.end_with_last_turn(turn, entity, SHOAL_STOP_REASON_PASSIVATED);
  } else if (attachment.mode == EntityMode::backing_off) {
    waiting_.make_ready(entity);
  }
  return {};
}

// Every timeout is counted, but only some are logged: many entities may be stopped at once.
void OwnTurns::note_stop_timeout(const Entity& entity) const {
  context_.memory->stop_timed_out();
  if (!context_.shared_state->stop_timeout_lines.admits()) return;
  const modules::EntityType& type = context_.type_of(entity);
  spdlog::warn(
      "type {}, entity {}, module {} {}: the entity has not stopped within {} ms of its stop message, so the "
      "host stops it: call `stop` sooner in the module, or raise types.{}.stop_timeout",
      type.name, entity.id(), type.module_id, type.module_version, context_.policy.stop_timeout.count(),
      type.name);
}

}  // namespace shoal::engine
