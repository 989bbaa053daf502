#include "host/engine/entities/timers/wakeups.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "host/engine/entities/handler_call.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_tables/stored_timers.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t retry_after_ms = 100;  // for an entity that could not run
constexpr std::size_t awaited_states_max = 1'024;
constexpr std::int64_t state_timeout_ms = 1'000;  // a read is lost if its shard is recovered meanwhile

shoal_phase phase_of(const Reminders::Due& due) {
  if (due.name == alarm_name) return SHOAL_PHASE_ALARM;
  return is_stored_timer(due.name) ? SHOAL_PHASE_TIMER : SHOAL_PHASE_REMINDER;
}

// Whether the reminder is a timer that is still running in memory. OwnTurns then fires it.
bool runs_in_memory(const Attachment* attachment, const Reminders::Due& due) {
  if (attachment == nullptr || !is_stored_timer(due.name)) return false;
  return std::ranges::any_of(attachment->timers, [&due](const EntityTimer& timer) {
    return timer.stored_due_ms == due.due_ms && timer.name == timer_of_reminder(due.name);
  });
}

// Returns nullopt if the reminder's content cannot be decoded.
std::optional<ScheduledTurn> scheduled_turn_of(const Reminders::Due& due) {
  if (due.name == alarm_name) return ScheduledTurn{.phase = SHOAL_PHASE_ALARM, .due_ms = due.due_ms};
  const auto content = read_content(due.content);
  if (!content) return std::nullopt;
  const bool is_timer = is_stored_timer(due.name);
  return ScheduledTurn{.phase = phase_of(due),
                       .name = is_timer ? std::string(timer_of_reminder(due.name)) : due.name,
                       .continuation_id = content->continuation_id,
                       .payload = std::string(content->payload),
                       .due_ms = due.due_ms,
                       .interval_ms = content->interval_ms,
                       .is_stored = is_timer};
}

}  // namespace

void Wakeups::follow_generations() const {
  if (!context_.journal) return;
  const auto takes_alarms = [this](Side side) {
    const auto& type = context_.generations().shared(side);
    return type != nullptr && type->behaviour.takes_alarms();
  };
  context_.journal->reminders().set_alarms_dormant(!context_.policy.is_timed ||
                                                   (!takes_alarms(0) && !takes_alarms(1)));
}

void Wakeups::set_watermark(std::int64_t time_ms) const {
  Reminders& reminders = context_.journal->reminders();
  reminders.set_watermark(time_ms);
  if (reminders.has_due_alarm()) context_.shared_state->are_reminders_due = true;
}

// An alarm overtakes the mailbox, which may never be empty. All timed input in there is later than the alarm.
// An entity whose state has just arrived is `replaying` without messages. If its reminder waited, the entity
// could be evicted again each time.
bool Wakeups::has_to_wait(const Entity& entity, const Reminders::Due& due) const {
  const Attachment* attachment = entities_.attachment_of(entity);
  if (runs_in_memory(attachment, due)) return true;
  if (!waiting_.has_to_wait(attachment)) return false;
  const bool is_running =
      attachment->mode == EntityMode::running || attachment->mode == EntityMode::replaying;
  if (!is_running || attachment->retries > 0) return true;
  return due.name != alarm_name && (context_.blocks() || !attachment->waiting.empty());
}

TurnResult Wakeups::run_reminder(Turn& turn, const Reminders::Due& due) {
  Reminders& reminders = context_.journal->reminders();
  // The alarm was delayed before it became dormant, or before a reset lowered the watermark.
  if (due.name == alarm_name && (reminders.are_alarms_dormant() || due.due_ms >= reminders.watermark_ms())) {
    reminders.resume(due.entity, alarm_name);
    return {};
  }
  const std::int64_t now_ms = turn.abi()->now_ns / ns_per_ms;
  const std::uint64_t hash = hash_of(due.entity);
  Entity* entity = entities_.find(due.entity, hash);
  if (entity != nullptr && has_to_wait(*entity, due)) {
    reminders.postpone(due, now_ms + retry_after_ms);
    return {};
  }
  const TurnResult result = remind(turn, entity, due, hash);
  if (result.reason == DeadLetterReason::none) return {};
  reminders.pause(due, now_ms);
  // The reminder of a parked or unreadable entity is not a dead letter: it fires when the entity can run.
  const bool waits =
      result.reason == DeadLetterReason::parked || result.reason == DeadLetterReason::unreadable;
  return waits ? TurnResult{} : result;
}

// When the state arrives, the reminder goes first. Behind a long backlog, such as the alarms of one window
// of all keys, its entity would be evicted again before it has run.
void Wakeups::await_state(const Reminders::Due& due, std::uint64_t hash, std::int64_t now_ms) {
  snapshots_.await_state(nullptr, due.entity, hash);
  context_.journal->reminders().postpone(due, now_ms + retry_after_ms);
  if (awaiting_state_.size() >= awaited_states_max) awaiting_state_.clear();
  awaiting_state_.insert_or_assign(due.entity, due.name);
  last_request_ms_ = now_ms;
}

// If more entities arrived than may stay active, they would be evicted and requested again, and those
// requests would keep the reminders of the remaining ones from running.
bool Wakeups::awaits_many_states(std::int64_t now_ms) const {
  const std::uint32_t active_max =
      std::min(activity_.active_max().value_or(UINT32_MAX), activity_.pressure_max());
  const std::size_t limit = std::clamp<std::size_t>(active_max / 2, 1, awaited_states_max);
  if (activity_.owed() > 4 * limit) return true;  // eviction has fallen two batches behind
  return awaiting_state_.size() >= limit && now_ms < last_request_ms_ + state_timeout_ms;
}

void Wakeups::fire_again(const Turn& turn, const ScheduledTurn& reminder) const {
  Reminders::Due due{
      std::string(to_view(turn.abi()->entity_id)), reminder.reminder_name(), reminder.due_ms, {}};
  if (reminder.phase == SHOAL_PHASE_ALARM) {
    context_.shared_state->are_reminders_due = true;  // the turn may set another alarm below the watermark
  } else {
    append_content({reminder.interval_ms, reminder.continuation_id, reminder.payload}, due.content);
  }
  context_.journal->reminder_fires(due, turn.abi()->now_ns / ns_per_ms);
}

bool Wakeups::can_remind(const Reminders::Due& due) const {
  const std::string_view id = due.entity;
  const Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr) return !snapshots_.is_in_store(nullptr, id, hash_of(id));
  return !has_to_wait(*entity, due);
}

// If `entity` is null, it is created.
TurnResult Wakeups::remind(Turn& turn, Entity* entity, const Reminders::Due& due, std::uint64_t hash) {
  const WatchedTurn watch = context_.watched(due.entity);
  const bool is_alarm = due.name == alarm_name;
  const shoal_phase phase = phase_of(due);
  context_.begin(turn, {due.entity, OwnCall{phase, is_alarm ? due.due_ms : no_event_time}});
  if (context_.guard().is_parked(due.entity)) return {DeadLetterReason::parked};
  const bool is_new = entity == nullptr;
  if (is_new) {
    if (const auto reason = life_.check_new(turn, due.entity); reason != DeadLetterReason::none)
      return {reason};
    if (snapshots_.is_in_store(nullptr, due.entity, hash)) {
      await_state(due, hash, turn.abi()->now_ns / ns_per_ms);
      return {};
    }
    entity = &life_.place(turn, entities_.insert(due.entity, hash));
  }
  context_.journal->reminder_fires(due, turn.abi()->now_ns / ns_per_ms);
  context_.prepare(turn, *entity, entities_.attachment_of(*entity));
  const std::optional<ScheduledTurn> scheduled = scheduled_turn_of(due);
  if (is_new) {
    const auto [made, status] = life_.construct(turn, *entity);
    entity = made;
    if (status != SHOAL_STATUS_OK)
      return life_.not_constructed(turn, *entity, status,
                                   *OwnedInput(due.entity, scheduled.value_or(ScheduledTurn{})));
    if (!life_.load_state(turn, *entity)) return {DeadLetterReason::unreadable};
  }
  context_.journal->enter(turn, ShardEntities::slot(*entity));
  if (is_new && is_alarm)
    context_.journal->entity_activated(turn, ShardEntities::slot(*entity), ShardEntities::durable(*entity));
  turn.enter(phase);
  const modules::EntityType& type = context_.type_of(*entity);
  if (is_alarm && !type.behaviour.takes_alarms()) return life_.unhandled(turn, *entity, is_new, "on_alarm");
  if (phase == SHOAL_PHASE_TIMER) {
    if (!type.behaviour.takes_timers()) {
      const TurnResult dropped = life_.own_ended(turn, *entity, SHOAL_STATUS_OK);
      if (dropped.reason != DeadLetterReason::none || dropped.retained) return dropped;
      return turn.refuse(DeadLetterReason::unknown_message, "the module no longer has an `on_timer`");
    }
    EntityTimers(context_).drop_replaced(turn, entities_.attachment_of(*entity), timer_of_reminder(due.name));
  }
  if (!scheduled || missing_handler(type, *scheduled) != nullptr) {
    turn.set_error(scheduled ? "the module no longer has an `on_reminder`"
                             : "the reminder's content cannot be decoded");
    return life_.own_ended(turn, *entity, SHOAL_STATUS_FAILED);
  }
  const TurnResult result = life_.run_scheduled(turn, *entity, is_new, *scheduled);
  if (result.reason == DeadLetterReason::none && !result.retained) context_.memory->reminder_ran();
  return result;
}

void Wakeups::find_remembered(Turn& turn) {
  if (!context_.policy.remembers()) return;
  Remembered& remembered = context_.journal->remembered();
  remembered.start_all();
  for (Entity* entity : entities_.all()) {
    if (!entities_.is_made(*entity)) continue;
    if (remembered.has(entity->id(), entity->hash())) {
      remembered.started(entity->id(), entity->hash());
      continue;
    }
    // The log has its turns, and its stop after them.
    life_.unload(turn, *entity);
  }
}

// An entity that a message has activated meanwhile is skipped. The limit of active entities is respected.
std::uint32_t Wakeups::start_remembered(Turn& turn, std::uint32_t count,
                                        const std::function<bool()>& may_go_on,
                                        const std::function<void(const TurnResult&)>& settle) {
  Remembered& remembered = context_.journal->remembered();
  std::uint32_t examined = 0;
  while (examined < count && remembered.waiting() > 0 && context_.is_open() && may_go_on()) {
    if (activity_.active_max() && entities_.size() >= *activity_.active_max()) {
      remembered.start_none();
      break;
    }
    ++examined;
    settle(start_one_remembered(turn, *remembered.next_start()));
  }
  return examined;
}

// An entity that is in the table needs no start: it is running, or will be after its wait.
TurnResult Wakeups::start_one_remembered(Turn& turn, std::string_view id) {
  const std::uint64_t hash = hash_of(id);
  if (entities_.find(id, hash) != nullptr || !context_.journal->remembered().has(id, hash)) return {};
  return start(turn, id, hash);
}

bool Wakeups::lacks_worker(std::string_view id) const {
  return !context_.worker()->is_retired() && entities_.find(id, hash_of(id)) == nullptr;
}

// The last turn of a stand-in must not overwrite what the worker does with a newer state.
const Entity* Wakeups::find_notifiable(std::string_view id) const {
  const Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr) return nullptr;
  const Entity* stand_in =
      entities_.find(context_.worker()->stand_in_id(), hash_of(context_.worker()->stand_in_id()));
  if (stand_in != nullptr && stand_in->side() == entity->side() && context_.is_former_stand_in(*stand_in))
    return nullptr;
  const Attachment* attachment = entities_.attachment_of(*entity);
  const auto is_change = [](const OwnedInput& queued) {
    return queued->is_for<MessageSource>() && queued->message()->from_host();
  };
  if (attachment != nullptr &&
      (!has_object(attachment->mode) || holds_what_waits(attachment->mode) ||
       std::any_of(attachment->waiting.rbegin(), attachment->waiting.rend(), is_change)))
    return nullptr;
  return entity;
}

// Requires: the entity is not in the table.
TurnResult Wakeups::start(Turn& turn, std::string_view id, std::uint64_t hash) {
  const WatchedTurn watch = context_.watched(id);
  context_.begin(turn, {id});
  if (life_.check_new(turn, id) != DeadLetterReason::none) return {};  // it is parked or unreadable
  if (context_.journal && snapshots_.is_in_store(nullptr, id, hash)) {
    snapshots_.await_state(nullptr, id, hash);  // it starts when its state has arrived
    return {};
  }
  Entity& entity = entities_.insert(id, hash);
  if (!context_.blocks()) return make_active(turn, entity);
  entities_.attach(entity).mode = EntityMode::backing_off;
  waiting_.add_own(entity, StartTurn{});
  return {};
}

void Wakeups::states_fetched(Turn& turn, const journal::StatesRead& outcome) {
  static const auto nothing = std::make_shared<const journal::ReadState>();
  for (const auto& [id, state] : outcome.states) {
    if (const auto awaited = awaiting_state_.extract(id)) {
      context_.journal->reminders().postpone({id, awaited.mapped(), 0, {}}, 0);
      context_.shared_state->are_reminders_due = true;
    }
    Entity* entity = entities_.find(id, hash_of(id));
    const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment == nullptr || attachment->mode != EntityMode::returning) continue;
    if (state == nullptr && !states_.accept_absence(id)) return;
    const journal::SharedState& found = state == nullptr ? nothing : state;
    // A module replacement may have converted the state while it was being read.
    const journal::SharedState converted = states_.ledger().find(id);
    returned(turn, *entity, converted ? converted : found);
  }
}

// An entity without queued messages is activated at once, because a reminder or a start needs it.
void Wakeups::returned(Turn& turn, Entity& entity, journal::SharedState state) {
  Attachment& attachment = *entities_.attachment_of(entity);
  attachment.returned = std::move(state);
  attachment.mode = EntityMode::backing_off;
  attachment.mode_due = {};
  if (!attachment.waiting.empty()) return waiting_.make_ready(entity);
  const WatchedTurn watch = context_.watched(entity.id());
  context_.begin(turn, SHOAL_PHASE_RECEIVE, entity);
  make_active(turn, entity);
}

// Constructs the object and loads its state. Requires: the turn has begun.
TurnResult Wakeups::make_active(Turn& turn, Entity& unplaced) {
  Entity& placed = life_.place(turn, unplaced);
  context_.prepare(turn, placed, entities_.attachment_of(placed));
  const auto [made, status] = life_.construct(turn, placed);
  Entity& entity = *made;
  if (status != SHOAL_STATUS_OK)
    return life_.not_constructed(turn, entity, status, *OwnedInput(entity.id(), {}));
  if (context_.journal) {
    if (!life_.load_state(turn, entity)) return {};
    context_.journal->enter(turn, ShardEntities::slot(entity));
    // An alarm may have awaited a state that does not exist.
    if (context_.worker() == nullptr)
      context_.journal->entity_activated(turn, ShardEntities::slot(entity), ShardEntities::durable(entity));
  }
  if (entities_.attachment_of(entity) != nullptr) waiting_.make_ready(entity);
  if (context_.generations().has_fallback()) return life_.run_scheduled(turn, entity, true, {});
  return life_.own_ended(turn, entity, SHOAL_STATUS_OK);
}

}  // namespace shoal::engine
