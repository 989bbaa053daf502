#pragma once
// EntityLife implements the life cycle of a shard's entities: construction, the consequences of each turn,
// failure, passivation and stop. A turn is one run of an entity's code, such as the handling of one message.
// An entity's slot is the memory that holds its object. The folder's README has a diagram of the entity
// modes.
//
// An instance is owned by the shard and used only on the shard's lane. A function that takes a Turn requires
// that the turn has begun, and may destroy the entity.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "host/engine/entities/durability/entity_reloads.hpp"
#include "host/engine/entities/durability/entity_snapshots.hpp"
#include "host/engine/entities/failures/turn_retries.hpp"
#include "host/engine/entities/failures/unrecovered_entities.hpp"
#include "host/engine/entities/leave_rule.hpp"
#include "host/engine/entities/memory/entity_activity.hpp"
#include "host/engine/entities/monitoring/captured_calls.hpp"
#include "host/engine/entities/monitoring/entity_audit.hpp"
#include "host/engine/entities/monitoring/turn_telemetry.hpp"
#include "host/engine/entities/replacement/turn_reruns.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/timers/entity_timers.hpp"
#include "host/engine/entities/waiting_turns.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/turn_result.hpp"

namespace shoal::engine {

class EntityLife {
 public:
  EntityLife(const ShardContext& context, ShardEntities& entities, EntityActivity& activity,
             const EntityTimers& timers, const WaitingTurns& waiting, UnrecoveredEntities& unrecovered,
             EntityReloads& reloads, EntitySnapshots& snapshots, EntitySwitch& switches)
      : context_(context),
        entities_(entities),
        activity_(activity),
        timers_(timers),
        waiting_(waiting),
        unrecovered_(unrecovered),
        reloads_(reloads),
        snapshots_(snapshots),
        switches_(switches) {}

  // --- Activation
  // Returns the reason why an entity with this id may not be created here, or `none`.
  DeadLetterReason check_new(Turn& turn, std::string_view id) const;
  // Assigns an entity that has no object yet to the generation (loaded module version) that will construct
  // it, and returns the entity's new address in memory. During a module replacement there are two
  // generations, and normally the entity's id selects one. The other is used if only that one can handle the
  // first `message` or load the entity's state.
  Entity& place(const Turn& turn, Entity& entity, std::optional<MessageNumber> message = {}) {
    if (!context_.generations().are_two()) [[likely]]
      return entity;
    const Side side = context_.generations().side_of(entity.hash());
    return place_on(turn, entity, message ? switches_.side_for(side, entity.hash(), *message) : side);
  }
  // Like `place`, but the caller proposes the generation as `side`. Requires: there are two generations.
  Entity& place_on(const Turn& turn, Entity& entity, Side side);
  // Constructs the object. Unless the status is OK, the caller passes it to `not_constructed`.
  // Requires: the slot is raw memory.
  Handled construct(Turn& turn, Entity& entity);
  // Called instead of `construct` if the caller has run the constructor successfully.
  void constructed(const Turn& turn, Entity& entity);
  // Afterwards the entity is gone or backing off. `cause` is the turn for which it was to be constructed.
  TurnResult not_constructed(Turn& turn, Entity& entity, shoal_status status, const Input& cause);
  // Loads a durable entity's state into its new object. If that fails, the entity becomes unreadable (see
  // UnrecoveredEntities) and may be gone, and the result is false.
  bool load_state(Turn& turn, Entity& entity) {
    if (context_.generations().has_fallback()) reruns_.note_activation(entity);
    const auto unreadable = snapshots_.load(entity);
    if (unreadable) not_recovered(turn, entity, why_not_loaded(context_.type_of(entity), *unreadable));
    return !unreadable;
  }

  // --- Turns
  // Dequeues the next message of a ready entity. Returns nullopt if there is no message, or if the message
  // may not run yet.
  std::optional<OwnedInput> take_waiting(const EntityRef& ready);
  // Returns the entity's attachment if the entity could run its next queued message now, and otherwise null.
  Attachment* prepare_waiting(const EntityRef& ready);
  // Submits a turn to a blocking type's thread pool, which has exclusive use of the entity's slot until the
  // turn comes back.
  void lend_to_pool(Turn& turn, Entity& entity, std::unique_ptr<BlockingTurn> next) const;
  // Does the same, except that the caller submits `next` as a part of a batch.
  void lend(Turn& turn, Entity& entity, BlockingTurn& next) const;
  // Calls the handler for `cause`, and records a successful turn for the log. `is_new` is as for `received`.
  // Requires: the turn has been prepared for the entity, whose generation has the handler.
  template <class Cause>
  Handled handle(Turn& turn, Entity& entity, bool is_new, const Cause& cause);
  const TurnReruns& reruns() const { return reruns_; }
  // Called when a message's turn has ended and has been recorded for the log. `is_new` says that the entity's
  // object was constructed for this message. `input` is copied if the behaviour (the entity's code) stashes
  // it, or asks for a retry.
  TurnResult received(Turn& turn, Entity& entity, shoal_status status, bool is_new, const Input& input);
  // Called if the entity's generation has no handler for the turn's message. The entity is unchanged.
  TurnResult unhandled(Turn& turn, Entity& entity, bool is_new, std::string_view what);
  // Called if an input has failed in a batch of its own, or was undecodable. The entity is unchanged.
  TurnResult failed_in_batch(const Turn& turn, const Entity& entity, shoal_status status);
  // Called when a turn has come back from the thread pool.
  void take_from_pool(Entity& entity) const;
  // Called when a turn without a message, such as a timer's turn, has ended. Records its effects for the log.
  TurnResult own_ended(Turn& turn, Entity& entity, shoal_status status);
  // Like `own_ended`, after `handle`.
  TurnResult own_recorded(Turn& turn, Entity& entity, shoal_status status);
  // Calls `handle` for a scheduled turn, and ends the turn, which can be retried.
  TurnResult run_scheduled(Turn& turn, Entity& entity, bool is_new, const ScheduledTurn& scheduled);
  // Applies the EntityChanges of a turn without a message.
  void apply_own(Turn& turn, Entity& entity);

  // Called when an operator's edit has changed a non-durable entity's object, or has constructed it in
  // `turn`.
  void edited(Turn& turn, Entity& entity);

  // --- Retries (see failures/retries.md)
  const TurnRetries& retries() const { return retries_; }
  // Discards a turn that has returned RETRY, and schedules its repetition. `is_new` is as for `received`.
  // An outside call that the host has delayed is refused instead.
  TurnResult retry(Turn& turn, Entity& entity, bool is_new, OwnedInput cause);
  // Makes a turn wait until its entity's state can be read. Requires: the entity is unreadable.
  TurnResult await_module(Turn& turn);
  // Whether the message is an external call to an unreadable entity, which fails at once instead of waiting.
  bool turns_away(Turn& turn, const Envelope& message) const;

  // --- Failures
  enum class Failure : std::uint8_t { turn, constructor };
  // Applies the type's failure policy. Requires: there is no object in the slot.
  void settle_failure(const Turn& turn, Entity& entity, Failure failure = Failure::turn);
  // Destroys the object, and marks the entity as unreadable until another module is loaded.
  void not_recovered(Turn& turn, Entity& entity, std::string_view what);

  // --- Deactivation
  // Stops or passivates the entity. On passivation, the type's stop message, if any, runs first.
  void leave(Turn& turn, Entity& entity, shoal_stop_reason reason);
  // Ends the entity with its last turn (`on_stop`), without sending a stop message. For a blocking type, the
  // last turn waits for a pool thread.
  void end_with_last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason);
  // Queues the last turn for a pool thread. Requires: the type is a blocking type.
  void queue_last_turn(Entity& entity, shoal_stop_reason reason);
  // Removes a durable entity from memory without a last turn, and keeps its state. Unlike the other
  // functions, this one begins `turn` itself.
  void unload(Turn& turn, Entity& entity);
  // Runs the last turn and destroys the object.
  void last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason);
  void destroy_object(Entity& entity);
  // Cancels the entity's timers, and those of its turns that no message triggered and that are still waiting
  // for a pool thread.
  void cancel_own_turns(Attachment& attachment) const;
  // Ends the entity's current life. If messages are queued, they create the entity again.
  // Requires: there is no object in the slot.
  void end(Entity& entity);
  // Removes the entity from the table. Requires: the entity has no object and no queued message.
  void erase(Entity& entity);

  // --- Erasure
  // Called for every erasure in an open shard, once it is staged for the log. Ends the entity without a last
  // turn, whether it is active, inactive or parked, and deletes its state. Queued messages create a new
  // entity. `id` may point into the entity.
  void erased(std::string_view id);

 private:
  bool apply(Turn& turn, Entity& entity, const Input& input);
  void order_asks(const Turn& turn) const;
  shoal_status record(Turn& turn, Entity& entity) const;
  template <class Call>
  Handled handle_on_trial(Turn& turn, Entity& entity, bool is_new, Call call, const char* fallback_lacks);
  void discard_turn(Turn& turn, Entity& entity, bool is_new);
  TurnResult settle_late(Turn& turn, Entity& entity, bool is_new, Input input);
  void discard_unhandled(Turn& turn, Entity& entity, bool is_new);
  TurnResult failed(Turn& turn, Entity& entity, shoal_status status, bool is_new);
  void reload_later(Turn& turn, Entity& entity);
  void back_off(Entity& entity, std::int64_t restart_ms);
  void remember_again(const Entity& entity) const;
  LeaveRule rule_of(const Entity& entity) const;
  template <class Cause>
  Handled call_and_record(Turn& turn, Entity& entity, bool is_new, const Cause& cause);
  template <class Cause>
  Handled handle_timed(Turn& turn, Entity& entity, bool is_new, const Cause& cause);
  void detach(Entity& entity);

  const ShardContext& context_;
  ShardEntities& entities_;
  EntityActivity& activity_;
  const EntityTimers& timers_;
  const WaitingTurns& waiting_;
  UnrecoveredEntities& unrecovered_;
  EntityReloads& reloads_;
  EntitySnapshots& snapshots_;
  EntitySwitch& switches_;
  TurnRetries retries_{context_, entities_, timers_, waiting_};
  TurnReruns reruns_{context_, entities_, snapshots_, switches_};
};

template <class Cause>
[[gnu::always_inline]] inline Handled EntityLife::handle(Turn& turn, Entity& entity, bool is_new,
                                                         const Cause& cause) {
  if (context_.journal && !is_new) snapshots_.copy_before(turn, entity);
  const TurnTelemetry telemetry(context_, turn, cause);
  if (TurnTelemetry::begin_span(context_, turn) || telemetry.is_due(turn)) [[unlikely]]
    return handle_timed(turn, entity, is_new, cause);
  const Handled handled = call_and_record(turn, entity, is_new, cause);
  telemetry.end(turn, handled.status);
  return handled;
}

template <class Cause>
[[gnu::noinline]] Handled EntityLife::handle_timed(Turn& turn, Entity& entity, bool is_new,
                                                   const Cause& cause) {
  const TurnTelemetry telemetry(context_, turn, cause);
  begin_audit(context_, turn, entity);
  const std::int64_t start_ns = steady_ns();
  const Handled handled = call_and_record(turn, entity, is_new, cause);
  telemetry.end(turn, *handled.entity, handled.status, {start_ns, steady_ns()});
  end_audit(context_, turn, handled);
  return handled;
}

template <class Cause>
[[gnu::always_inline]] inline Handled EntityLife::call_and_record(Turn& turn, Entity& entity, bool is_new,
                                                                  const Cause& cause) {
  const Generations& generations = context_.generations();
  if (context_.shared_state->watches.may_have(entity.hash())) [[unlikely]]
    return handle_watched(context_, reruns_, turn, entity, is_new, cause);
  if (generations.has_fallback()) [[unlikely]]
    return handle_on_trial(turn, entity, is_new, call_of(cause),
                           missing_handler(generations.fallback(), cause));
  void* slot = ShardEntities::slot(entity);
  shoal_status status = turn.outcome(call_handler(*turn.entity().type, slot, turn.abi(), cause));
  if (status == SHOAL_STATUS_OK && context_.journal) [[unlikely]]
    status = context_.journal->turn_ended(turn, entity.id(), slot, ShardEntities::durable(entity),
                                          &context_.generations().usage(entity.side()).growth);
  return {&entity, status};
}

template <class Call>
[[gnu::noinline]] Handled EntityLife::handle_on_trial(Turn& turn, Entity& entity, bool is_new, Call call,
                                                      const char* fallback_lacks) {
  return reruns_.run(turn, entity, {std::cref(call), fallback_lacks == nullptr, is_new});
}

[[gnu::always_inline]] inline TurnResult EntityLife::received(Turn& turn, Entity& entity, shoal_status status,
                                                              bool is_new, const Input& input) {
  if (status != SHOAL_STATUS_OK) [[unlikely]] {
    if (!reruns_.awaits_state()) ++context_.generations().usage(entity.side()).turns;
    if (turn.is_late()) return settle_late(turn, entity, is_new, input);
    return status == SHOAL_STATUS_RETRY ? retry(turn, entity, is_new, OwnedInput(input))
                                        : failed(turn, entity, status, is_new);
  }
  ++context_.generations().usage(entity.side()).turns;
  context_.memory->turn_succeeded();
  turn.count_sent(context_.memory->edges());
  const auto reason = turn.dead_lettered() ? DeadLetterReason::refused_by_turn : DeadLetterReason::none;
  if (!turn.changed()) [[likely]]
    return {reason};
  return {reason, apply(turn, entity, input)};
}

}  // namespace shoal::engine
