#include "host/engine/entities/entity_life.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <string>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/last_turn.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

// --- Activation

DeadLetterReason EntityLife::check_new(Turn& turn, std::string_view id) const {
  if (context_.flags().is_closing) [[unlikely]] {
    turn.set_error(why_closing);
    return DeadLetterReason::no_shard;
  }
  if (!context_.placement->admits(to_bytes(id), context_.id) && !context_.needs_stand_in(id)) [[unlikely]] {
    turn.set_error(context_.why_elsewhere(id));
    return context_.placement->accepts(id) ? DeadLetterReason::misplaced_key : DeadLetterReason::key_missing;
  }
  if (context_.guard().is_parked(id)) [[unlikely]] {
    turn.set_error(context_.guard().why_parked(id));
    return DeadLetterReason::parked;
  }
  if (const FailureBudget::Parked* unreadable = unrecovered_.find(id)) [[unlikely]] {
    turn.set_error(unreadable->reason);
    return DeadLetterReason::unreadable;
  }
  if (context_.memory->failures.is_parked(id)) [[unlikely]] {
    turn.set_error(fmt::format("the entity is parked after a failure: {}",
                               context_.memory->failures.find_parked(id)->reason));
    return DeadLetterReason::parked;
  }
  return DeadLetterReason::none;
}

Entity& EntityLife::place_on(const Turn& turn, Entity& entity, Side side) {
  if (context_.journal) side = snapshots_.adapt(turn, entity, side);
  if (side != context_.generations().side_of(entity.hash())) switches_.note_stray();
  return entities_.move_empty(entity.block(), side);
}

Handled EntityLife::construct(Turn& turn, Entity& entity) {
  if (context_.journal) snapshots_.append_again(turn, entity);
  Handled made{&entity, run_constructor(turn, {&context_.type_of(entity), ShardEntities::slot(entity)})};
  if (made.status != SHOAL_STATUS_OK) made = reruns_.construct_again(turn, entity, made.status);
  if (made.status == SHOAL_STATUS_OK) constructed(turn, *made.entity);
  return made;
}

void EntityLife::constructed(const Turn& turn, Entity& entity) {
  context_.object_made(entity.side());
  activity_.add(turn, entity);
  if (Attachment* attachment = entities_.attachment_of(entity)) attachment->mode = EntityMode::replaying;
}

TurnResult EntityLife::not_constructed(Turn& turn, Entity& entity, shoal_status status, const Input& cause) {
  turn.roll_back();
  if (status == SHOAL_STATUS_RETRY) {
    entities_.attach(entity).mode = EntityMode::backing_off;
    return retries_.schedule(turn, entity, OwnedInput(cause), TurnRetries::Cause::handler);
  }
  ++context_.generations().usage(entity.side()).turns;
  reruns_.count_failure(turn, entity.side());
  settle_failure(turn, entity, Failure::constructor);
  return {DeadLetterReason::construct_failed};
}

// --- Turns

std::optional<OwnedInput> EntityLife::take_waiting(const EntityRef& ready) {
  Attachment* attachment = prepare_waiting(ready);
  if (attachment == nullptr) return std::nullopt;
  if (!context_.blockers<Work::turn>().has_any(crash_gate)) return waiting_.take(*attachment);
  context_.defer(ready);
  return std::nullopt;
}

Attachment* EntityLife::prepare_waiting(const EntityRef& ready) {
  Entity* entity = entities_.at(ready);
  Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  if (attachment == nullptr || holds_what_waits(attachment->mode) || attachment->in_pool) return nullptr;
  if (attachment->mode == EntityMode::backing_off && attachment->mode_due != TimerId{}) return nullptr;
  if (attachment->retry_due != TimerId{}) return nullptr;
  if (!waiting_.has_next(*entity, *attachment)) {
    if (attachment->mode == EntityMode::replaying) attachment->mode = EntityMode::running;
    if (!attachment->held.empty()) return nullptr;  // the end of an ordered ask makes the entity ready
    retries_.end(*entity, *attachment);
    if (attachment->mode == EntityMode::backing_off) {
      remember_again(*entity);
      end(*entity);
    } else if (!context_.blocks() && attachment->is_bare()) {
      detach(*entity);
    }
    return nullptr;
  }
  if (attachment->mode == EntityMode::running) attachment->mode = EntityMode::replaying;
  // The state is requested before a message is dequeued, which would otherwise be requeued behind the others.
  if (context_.journal && !has_object(attachment->mode) && unrecovered_.find(entity->id()) == nullptr &&
      snapshots_.is_in_store(entity, entity->id(), entity->hash())) {
    snapshots_.await_state(entity, entity->id(), entity->hash());
    return nullptr;
  }
  return attachment;
}

void EntityLife::lend_to_pool(Turn& turn, Entity& entity, std::unique_ptr<BlockingTurn> next) const {
  lend(turn, entity, *next);
  context_.blocking->put(std::move(next));
}

void EntityLife::lend(Turn& turn, Entity& entity, BlockingTurn& next) const {
  context_.prepare(turn, entity, entities_.attachment_of(entity));
  next.turn.begin_like(turn);
  TurnTelemetry::begin_span(context_, next.turn);
  next.replicas = context_.shared_state->replicas;
  next.turn.set_replicas(next.replicas.get());
  next.type = &context_.type_of(entity);
  ++context_.generations().usage(entity.side()).lent;
  next.entity = context_.ref_of(entity);
  next.slot = ShardEntities::slot(entity);
  next.rule = rule_of(entity);
  capture_in_pool(context_, turn, entity, next);
  entities_.attachment_of(entity)->in_pool = true;
}

void EntityLife::take_from_pool(Entity& entity) const {
  entities_.attachment_of(entity)->in_pool = false;
  --context_.generations().usage(entity.side()).lent;
}

TurnResult EntityLife::unhandled(Turn& turn, Entity& entity, bool is_new, std::string_view what) {
  const modules::EntityType& type = context_.type_of(entity);
  const std::string why = fmt::format("the entity runs on module {} {}, in which type {} has no {}",
                                      type.module_id, type.build, type.name, what);
  discard_unhandled(turn, entity, is_new);
  turn.set_error(why);
  return {DeadLetterReason::unknown_message};
}

// The effects of the turn go to the log. Requires: there is an object in the slot.
shoal_status EntityLife::record(Turn& turn, Entity& entity) const {
  return context_.journal->turn_ended(turn, entity.id(), ShardEntities::slot(entity),
                                      ShardEntities::durable(entity),
                                      &context_.generations().usage(entity.side()).growth);
}

TurnResult EntityLife::own_ended(Turn& turn, Entity& entity, shoal_status status) {
  snapshots_.drop_copy();  // no handler has run, so it may be that of an earlier turn
  if (status == SHOAL_STATUS_OK && context_.journal) status = record(turn, entity);
  if (status == SHOAL_STATUS_RETRY && context_.journal && context_.journal->store().has_failed())
    return retry(turn, entity, false, OwnedInput(entity.id(), {}));
  return own_recorded(turn, entity, status);
}

TurnResult EntityLife::run_scheduled(Turn& turn, Entity& entity, bool is_new,
                                     const ScheduledTurn& scheduled) {
  const auto [moved, status] = handle(turn, entity, is_new, scheduled);
  if (status == SHOAL_STATUS_RETRY) return retry(turn, *moved, is_new, OwnedInput(moved->id(), scheduled));
  return own_recorded(turn, *moved, status);
}

TurnResult EntityLife::own_recorded(Turn& turn, Entity& entity, shoal_status status) {
  ++context_.generations().usage(entity.side()).turns;
  if (status != SHOAL_STATUS_OK) [[unlikely]] {
    if (status == SHOAL_STATUS_UNDECODABLE) status = SHOAL_STATUS_FAILED;
    return failed(turn, entity, status, false);
  }
  context_.memory->turn_succeeded();
  turn.count_sent(context_.memory->edges());
  if (!turn.changed()) return {};
  turn.changes().stash = false;  // there is no message to stash
  apply_own(turn, entity);
  return {};
}

// Returns whether the turn's message was stashed.
bool EntityLife::apply(Turn& turn, Entity& entity, const Input& input) {
  EntityChanges& changes = turn.changes();
  bool retained = false;
  if (changes.ordered_asks > 0) order_asks(turn);
  if (!changes.replies.empty() && !context_.journal) context_.requests().keep_deferred_replies(turn);
  if (!changes.timers.empty() || changes.receive_timeout || changes.stash || changes.unstash) {
    Attachment& attachment = entities_.attach(entity);
    for (TimerChange& change : changes.timers) timers_.change(turn, entity, attachment, change);
    if (changes.receive_timeout)
      timers_.set_receive_timeout(turn, entity, attachment, *changes.receive_timeout);
    if (changes.stash && !turn.dead_lettered()) {
      waiting_.stash(turn, attachment, OwnedInput(input));
      retained = true;
    }
    if (changes.unstash) waiting_.unstash(entity, attachment);
  }
  if (changes.erase) {
    erased(entity.id());
  } else if (changes.stop_reason != 0) {
    leave(turn, entity, changes.stop_reason);
  }
  return retained;
}

void EntityLife::apply_own(Turn& turn, Entity& entity) {
  SHOAL_ASSERT(!turn.stashes());
  apply(turn, entity, {});
}

void EntityLife::edited(Turn& turn, Entity& entity) {
  if (!entities_.is_made(entity)) constructed(turn, entity);
  if (turn.changed()) timers_.merge(turn, entity, entities_.attach(entity));
  retries_.expedite(entity.id());
}

// The turn's asks are still in its output buffer, even if they are in the log already.
void EntityLife::order_asks(const Turn& turn) const {
  turn.outgoing().place_asks_since(turn.sending_from().outgoing, [&](const AskStart& ask) {
    return context_.ordered_asks().add(ask.asker_id, ask.parallelism, turn.abi()->record);
  });
}

// --- Retries

// The object stays if that is safe, so that an attempt costs no read of the log. A new one has lost the
// effects of its constructor. In either case the entity keeps its timers.
void EntityLife::discard_turn(Turn& turn, Entity& entity, bool is_new) {
  const bool is_changed = context_.journal && snapshots_.is_changed(turn, entity);
  // A handler that has not asked for the retry may have changed its object halfway.
  const bool is_suspect = !context_.journal && turn.is_delayed();
  turn.roll_back();
  Attachment& attachment = entities_.attach(entity);
  if (is_new || is_changed || is_suspect) {
    if (context_.journal && !is_changed) snapshots_.retain(turn, entity);
    destroy_object(entity);
    timers_.cancel_mode_end(attachment);
    attachment.stop_message_due = false;
    const bool reloads = is_changed && !snapshots_.revert(entity);
    attachment.mode = reloads ? EntityMode::reloading : EntityMode::backing_off;
    if (reloads) reloads_.add(entity.id());
    waiting_.unstash(entity, attachment);
  }
}

TurnResult EntityLife::retry(Turn& turn, Entity& entity, bool is_new, OwnedInput cause) {
  discard_turn(turn, entity, is_new);
  if (reruns_.awaits_state()) {
    reruns_.state_requested();
    const TurnResult result = retries_.schedule(turn, entity, std::move(cause), TurnRetries::Cause::rerun);
    retries_.expedite(entity.id());
    return result;
  }
  if (!turn.is_delayed() || cause->message() == nullptr || !cause->message()->is_outside_call())
    return retries_.schedule(turn, entity, std::move(cause), TurnRetries::Cause::handler);
  if (is_new) {
    retries_.end(entity, *entities_.attachment_of(entity));
    waiting_.make_ready(entity);
  } else {
    // An empty turn takes the call's place, so that the entity gets its object back and keeps its timers.
    retries_.schedule(turn, entity, OwnedInput(entity.id(), {}), TurnRetries::Cause::handler);
  }
  return {DeadLetterReason::overloaded};
}

// The next turn follows at once. It is either the untimed one, or an empty one that restores the object.
TurnResult EntityLife::settle_late(Turn& turn, Entity& entity, bool is_new, Input input) {
  discard_turn(turn, entity, is_new);
  Attachment& attachment = *entities_.attachment_of(entity);
  retries_.end(entity, attachment);
  input.is_late = true;
  if (turn.runs_if_late() || (!is_new && !has_object(attachment.mode))) {
    retries_.schedule(turn, entity, turn.runs_if_late() ? OwnedInput(input) : OwnedInput(entity.id(), {}),
                      TurnRetries::Cause::rerun);
    retries_.expedite(entity.id());
  } else {
    waiting_.make_ready(entity);
  }
  return turn.runs_if_late() ? TurnResult{.retained = true} : refuse_late(turn);
}

TurnResult EntityLife::await_module(Turn& turn) {
  turn.roll_back();
  if (turn.message() != nullptr && turns_away(turn, *turn.message())) return {DeadLetterReason::unreadable};
  const std::string_view id = turn.input().entity_id;
  Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr) entity = &entities_.insert(id, hash_of(id));
  entities_.attach(*entity).mode = EntityMode::backing_off;
  return retries_.schedule(turn, *entity, OwnedInput(turn.input()), TurnRetries::Cause::unreadable_state);
}

bool EntityLife::turns_away(Turn& turn, const Envelope& message) const {
  if (!message.is_outside_call()) return false;
  const FailureBudget::Parked* unreadable = unrecovered_.find(message.id());
  if (unreadable == nullptr || context_.guard().is_parked(message.id())) return false;
  if (reloads_.includes(message.id())) return false;  // a repair may follow later in the log
  turn.set_error(unreadable->reason);
  return true;
}

// --- Failures

// The turn never reached the behaviour, so the entity is unchanged. A new one is removed again.
void EntityLife::discard_unhandled(Turn& turn, Entity& entity, bool is_new) {
  turn.roll_back();
  if (!is_new) return;
  if (context_.journal) snapshots_.retain(turn, entity);
  destroy_object(entity);
  end(entity);
}

TurnResult EntityLife::failed(Turn& turn, Entity& entity, shoal_status status, bool is_new) {
  reruns_.count_failure(turn, entity.side());
  if (status == SHOAL_STATUS_UNDECODABLE) {
    discard_unhandled(turn, entity, is_new);
    return {DeadLetterReason::undecodable};
  }
  turn.roll_back();
  if (context_.journal) snapshots_.copy_if_unchanged(entity);
  destroy_object(entity);
  if (context_.journal && !snapshots_.revert(entity)) {
    reload_later(turn, entity);
  } else {
    settle_failure(turn, entity);
  }
  return {DeadLetterReason::turn_failed};
}

TurnResult EntityLife::failed_in_batch(const Turn& turn, const Entity& entity, shoal_status status) {
  ++context_.generations().usage(entity.side()).turns;
  reruns_.count_failure(turn, entity.side());
  return {status == SHOAL_STATUS_UNDECODABLE ? DeadLetterReason::undecodable : DeadLetterReason::turn_failed};
}

void EntityLife::reload_later(Turn& turn, Entity& entity) {
  Attachment& attachment = entities_.attach(entity);
  cancel_own_turns(attachment);
  attachment.mode = EntityMode::reloading;
  attachment.failure = turn.error();
  entities_.renew(entity);
  reloads_.add(entity.id());
}

// A flow does not pause for a bad record. But if its constructor fails, it must, or all of its records would
// become dead letters.
void EntityLife::settle_failure(const Turn& turn, Entity& entity, Failure failure) {
  const std::int64_t now_ms = turn.steady_now_ns() / ns_per_ms;
  const auto answer = context_.memory->failed(entity.id(), turn.error(), now_ms, turn.abi()->random);
  if (context_.policy.is_flow && failure == Failure::turn && answer.what == OnFailure::stop)
    return end(entity);
  if (Worker* worker = context_.worker(); worker != nullptr && answer.what != OnFailure::park)
    return back_off(entity, worker->failed(turn.error(), now_ms, turn.abi()->random));
  if (answer.what == OnFailure::restart) return back_off(entity, answer.restart_ms);
  end(entity);
}

// The entity's messages wait until its back-off has ended.
void EntityLife::back_off(Entity& entity, std::int64_t restart_ms) {
  Attachment& attachment = entities_.attach(entity);
  cancel_own_turns(attachment);
  attachment.mode = EntityMode::backing_off;
  attachment.stop_message_due = false;
  entities_.renew(entity);
  waiting_.unstash(entity, attachment);
  if (!timers_.set_mode_end(entity, attachment, restart_ms * ns_per_ms)) waiting_.make_ready(entity);
}

// Called when the back-off after a failure has ended, and no message waits for the entity.
void EntityLife::remember_again(const Entity& entity) const {
  if (context_.policy.remembers() && context_.is_open())
    context_.journal->remembered().start_again(entity.id(), entity.hash());
}

void EntityLife::not_recovered(Turn& turn, Entity& entity, std::string_view what) {
  const std::string why = with_another_module(what);
  spdlog::error("type {} entity {}: {}", context_.type->name, entity.id(), why);
  turn.set_error(what);
  unrecovered_.add(turn, entity.id(), why);
  destroy_object(entity);
  end(entity);
}

// --- Deactivation

void EntityLife::leave(Turn& turn, Entity& entity, shoal_stop_reason reason) {
  const LeaveRule rule = rule_of(entity);
  const Leaving leaving = rule.of(reason);
  if (leaving == Leaving::later) return;
  if (leaving == Leaving::ends) return end_with_last_turn(turn, entity, rule.reason_of_end(reason));
  activity_.remove(entity);
  Attachment& attached = entities_.attach(entity);
  attached.mode = EntityMode::stopping;
  attached.stop_message_due = true;
  timers_.set_mode_end(entity, attached,
                       turn.steady_now_ns() + std::chrono::nanoseconds(context_.policy.stop_timeout).count());
  waiting_.make_ready(entity);
}

LeaveRule EntityLife::rule_of(const Entity& entity) const {
  const Attachment* attachment = entities_.attachment_of(entity);
  const bool is_stopping = attachment != nullptr && attachment->mode == EntityMode::stopping;
  return {context_.policy.stop_message.has_value(), is_stopping, is_stopping && attachment->stop_message_due};
}

void EntityLife::end_with_last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason) {
  if (context_.blocks() && !entities_.attachment_of(entity)->left) return queue_last_turn(entity, reason);
  last_turn(turn, entity, reason);
  if (context_.policy.remembers() && reason == SHOAL_STOP_REASON_STOPPED && context_.is_open())
    context_.journal->entity_stopped(turn, entity.id());
  if (Worker* worker = context_.worker())
    return back_off(entity, worker->stopped(turn.steady_now_ns() / ns_per_ms, turn.abi()->random));
  end(entity);
}

void EntityLife::queue_last_turn(Entity& entity, shoal_stop_reason reason) {
  Attachment& attachment = *entities_.attachment_of(entity);
  if (attachment.mode != EntityMode::stopping) activity_.remove(entity);
  attachment.mode = EntityMode::stopping;
  waiting_.add_own(entity, LastTurn{reason});
}

void EntityLife::unload(Turn& turn, Entity& entity) {
  const WatchedState watch = context_.watched_state(entity.id());
  context_.begin(turn, SHOAL_PHASE_STOP, entity);
  snapshots_.retain(turn, entity);
  destroy_object(entity);
  end(entity);
}

// A last turn may be nested in another turn whose record is already appended. Its outputs then go into the
// next record.
void EntityLife::last_turn(Turn& turn, Entity& entity, shoal_stop_reason reason) {
  turn.entity().type = &context_.type_of(entity);
  if (context_.journal) {
    context_.direct_outputs(turn);
    turn.durable()->drop_record();
  }
  if (!context_.blocks() && !context_.guard().is_parked(entity.id())) {
    const modules::EntityType& type = context_.type_of(entity);
    const auto capture =
        type.behaviour.takes_stops() ? begin_capture(context_, turn, entity, nullptr) : nullptr;
    const Turn::Mark before = turn.mark_now();
    run_last_turn(type, ShardEntities::slot(entity), turn, reason, context_.shared_state->turn_watch,
                  capture.get());
    if (!context_.journal) turn.count_sent_since(before, context_.memory->edges());
    if (capture) context_.shared_state->watches.end(*capture);
  }
  if (context_.journal) {
    if (reason == SHOAL_STOP_REASON_STOPPED && context_.type_of(entity).behaviour.takes_timers())
      turn.durable()->cancel_timers(entity.id());
    if (record(turn, entity) != SHOAL_STATUS_OK) {
      if (turn.sends()) turn.roll_back_to(turn.sending_from());
      spdlog::error("type {} entity {}: the outputs of the entity's final turn are lost: {}",
                    context_.type->name, entity.id(), turn.error());
    }
    snapshots_.retain(turn, entity);
  }
  destroy_object(entity);
}

void EntityLife::destroy_object(Entity& entity) {
  // A thread of the pool has destroyed the object of a type that blocks.
  if (!context_.blocks()) context_.type_of(entity).behaviour.destroy(ShardEntities::slot(entity));
  context_.object_gone(entity.side());
  context_.notify_followers(entity.hash());
  const Attachment* attachment = entities_.attachment_of(entity);
  if (attachment == nullptr || attachment->mode != EntityMode::stopping) activity_.remove(entity);
}

void EntityLife::cancel_own_turns(Attachment& attachment) const {
  timers_.cancel_all(attachment);
  waiting_.drop_own(attachment);
}

void EntityLife::end(Entity& entity) {
  Attachment* attachment = entities_.attachment_of(entity);
  if (attachment != nullptr) waiting_.drop_own(*attachment);
  if (attachment == nullptr || (attachment->stash.empty() && !attachment->has_queued())) {
    erase(entity);
    return;
  }
  cancel_own_turns(*attachment);
  attachment->mode = EntityMode::backing_off;
  attachment->stop_message_due = false;
  entities_.renew(entity);
  waiting_.unstash(entity, *attachment);  // which makes it ready, since something waits
}

void EntityLife::erase(Entity& entity) {
  detach(entity);
  entities_.erase(entity);
}

void EntityLife::detach(Entity& entity) {
  Attachment* attachment = entities_.attachment_of(entity);
  if (attachment == nullptr) return;
  cancel_own_turns(*attachment);
  retries_.end(entity, *attachment);
  entities_.detach(entity);
}

// --- Erasure

void EntityLife::erased(std::string_view id) {
  const std::uint64_t hash = hash_of(id);
  context_.notify_followers(hash);
  snapshots_.erase(id, hash);
  reloads_.cancel(id);
  unrecovered_.forget(id);
  context_.memory->unpark(id);
  Entity* entity = entities_.find(id, hash);
  if (entity == nullptr) return;
  entities_.count_erasure();
  if (entities_.is_made(*entity)) destroy_object(*entity);
  entities_.set_durable(*entity, {});
  if (Attachment* attachment = entities_.attachment_of(*entity)) {
    attachment->returned.reset();
    attachment->is_reread = false;
    retries_.end(*entity, *attachment);
    // A retried timer or reminder belongs to the erased entity.
    if (!attachment->waiting.empty() && attachment->waiting.front()->scheduled() != nullptr)
      waiting_.take(*attachment);
  }
  end(*entity);
}

}  // namespace shoal::engine
