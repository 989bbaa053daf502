#include "host/engine/entities/blocking/pool_turns.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <variant>

#include "host/engine/entities/failures/input_skips.hpp"
#include "host/engine/entities/handler_call.hpp"
#include "host/engine/turns/turn_capture.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::ptrdiff_t describers_max = 16;  // queued per entity

bool may_take_message(const Attachment& attachment) {
  if (attachment.waiting.empty() || attachment.mode == EntityMode::stopping) return false;
  if (attachment.retry_due != TimerId{}) return false;
  return attachment.mode != EntityMode::backing_off || attachment.mode_due == TimerId{};
}

// No handler may overtake a retried turn. The timer that ends a mode runs none but `on_stop`.
auto next_own(Attachment& attachment) {
  return std::ranges::find_if(attachment.own, [&attachment](const OwnTurn& own) {
    if (attachment.retries == 0) return true;
    const auto* due = std::get_if<TimerQueue::Due>(&own);
    return due == nullptr ? !std::holds_alternative<OwnedInput>(own) : due->id == attachment.mode_due;
  });
}

// The only call without an input is that of the stop message.
void report_call(const ShardContext& context, const Turn& turn, const Entity& entity,
                 const BlockingTurn& done) {
  const auto report = [&](const auto& cause) {
    TurnTelemetry(context, turn, cause)
        .end(turn, entity, done.status, {done.call_start_ns, done.call_end_ns});
  };
  if (done.input) return visit_cause(context, **done.input, report);
  report(MessageBody{modules::MessageType::no_index, *context.policy.stop_message, null_bytes});
}

bool share_batch(const OwnedInput& first, const OwnedInput& next) {
  return next->message_number() == first->message_number() && !next.runs_alone() && !next.is_skipped();
}

}  // namespace

// The entity's own turns and its messages alternate, so that neither starves.
TurnResult PoolTurns::start_own(Turn& turn, const EntityRef& ready) {
  // A suspended shard gets here only while it closes, to have its objects destroyed.
  if (Entity* suspended = context_.is_suspended() ? entities_.at(ready) : nullptr)
    stop_.stop_on_thread(*suspended);
  for (;;) {
    Entity* entity = entities_.at(ready);
    Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment == nullptr || attachment->in_pool) return {};
    if (attachment->stop_message_due) return own_turns_.run_stop_message(turn, ready);
    const bool yields = attachment->was_own && may_take_message(*attachment) &&
                        !context_.blockers<Work::turn>().has_any(crash_gate);
    const auto next = next_own(*attachment);
    if (next == attachment->own.end() || yields) return {};
    OwnTurn own = std::move(*next);
    attachment->own.erase(next);
    attachment->was_own = true;
    if (const TurnResult result = start_one(turn, *entity, std::move(own));
        result.reason != DeadLetterReason::none) {
      resume(ready);
      return result;
    }
  }
}

// Submits the turn, unless it has become obsolete meanwhile.
TurnResult PoolTurns::start_one(Turn& turn, Entity& entity, OwnTurn own) {
  Attachment& attachment = *entities_.attachment_of(entity);
  if (const auto* due = std::get_if<TimerQueue::Due>(&own))
    return own_turns_.fire(turn, entity, attachment, *due);
  if (std::holds_alternative<StartTurn>(own)) return start_worker(turn, entity);
  if (auto* reply = std::get_if<OwnedInput>(&own)) {
    start(turn, context_.ref_of(entity), *reply);
    attachment.was_own = true;
  } else if (const auto* last = std::get_if<LastTurn>(&own)) {
    std::unique_ptr<BlockingTurn> next = context_.blocking->make();
    next->last_reason = context_.is_suspended() ? 0 : last->reason;
    context_.begin(turn, SHOAL_PHASE_STOP, entity);
    life_.lend_to_pool(turn, entity, std::move(next));
  } else if (auto* edit = std::get_if<EditTurn>(&own)) {
    std::unique_ptr<BlockingTurn> next = context_.blocking->make();
    next->edit = std::move(*edit);
    next->constructs = !has_object(attachment.mode);
    Entity& placed = next->constructs ? life_.place(turn, entity) : entity;
    context_.begin(turn, SHOAL_PHASE_CONSTRUCT, placed);
    life_.lend_to_pool(turn, placed, std::move(next));
  } else if (std::holds_alternative<SwitchTurn>(own)) {
    attachment.is_switching = false;
    const Generations& generations = context_.generations();
    if (generations.is_switching() && has_object(attachment.mode) &&
        entity.side() != generations.side_of(entity.hash()))
      start_switch(turn, entity);
  } else if (auto& done = std::get<OnDescribed>(own); !has_object(attachment.mode)) {
    done(context_.not_active());
  } else {
    std::unique_ptr<BlockingTurn> next = context_.blocking->make();
    next->on_described = std::move(done);
    context_.begin(turn, SHOAL_PHASE_STOP, entity);  // in which it may do nothing
    life_.lend_to_pool(turn, entity, std::move(next));
  }
  return {};
}

// A message may have constructed the worker meanwhile, or may be about to try that again.
TurnResult PoolTurns::start_worker(Turn& turn, Entity& unplaced) {
  if (entities_.is_made(unplaced) || entities_.is_retrying(unplaced)) return {};
  Entity& entity = life_.place(turn, unplaced);
  context_.begin(turn, SHOAL_PHASE_RECEIVE, entity);
  if (const auto reason = life_.check_new(turn, entity.id()); reason != DeadLetterReason::none)
    return {reason};
  std::unique_ptr<BlockingTurn> next = context_.blocking->make();
  next->constructs = true;
  next->call = call_of(*next->input.emplace(entity.id(), ScheduledTurn{})->scheduled());
  life_.lend_to_pool(turn, entity, std::move(next));
  return {};
}

void PoolTurns::start_switch(Turn& turn, Entity& entity) {
  const Side to = other_side(entity.side());
  std::unique_ptr<BlockingTurn> next = context_.blocking->make();
  next->switches_to = {&context_.generations()[to], entities_.begin_move(entity)};
  next->without_state = switches_.without_state();
  ++context_.generations().usage(to).lent;
  Attachment& attachment = *entities_.attachment_of(entity);
  attachment.is_switching = true;
  attachment.stuck_in = context_.generations().attempt();
  context_.begin(turn, SHOAL_PHASE_CONSTRUCT, entity);
  life_.lend_to_pool(turn, entity, std::move(next));
}

// An entity that can't even start empty is removed.
void PoolTurns::finish_switch(Turn& turn, Entity& entity, const BlockingTurn& done) {
  --context_.generations().usage(other_side(entity.side())).lent;
  Attachment& attachment = *entities_.attachment_of(entity);
  attachment.is_switching = false;
  attachment.failure = done.switch_failure;
  if (done.switch_failure.empty()) {
    attachment.stuck_in = 0;
    const Entity& moved = switches_.finish_switch(turn, entity);
    if (moved.side() != context_.generations().side_of(moved.hash())) switches_.note_stray();
    return;
  }
  entities_.cancel_move(entity);
  if (done.without_state == WithoutState::start_empty && attachment.mode != EntityMode::stopping)
    life_.queue_last_turn(entity, SHOAL_STOP_REASON_PASSIVATED);
}

bool PoolTurns::needs_switch(const Entity& entity, const Input& input) const {
  const Generations& generations = context_.generations();
  return generations.are_two() && input.message_number() &&
         entities_.attachment_of(entity)->stuck_in != generations.attempt() &&
         switches_.side_for(entity.side(), entity.hash(), *input.message_number()) != entity.side();
}

TurnResult PoolTurns::start(Turn& turn, const EntityRef& ready, const OwnedInput& input) {
  Entity* found = entities_.at(ready);
  Attachment& attachment = *entities_.attachment_of(*found);
  attachment.was_own = false;
  const bool is_new = !has_object(attachment.mode);
  if (is_new) {
    found = &life_.place(turn, *found, input->message_number());
  } else if (needs_switch(*found, *input)) {
    waiting_.put_back(attachment, input);
    start_switch(turn, *found);
    return {DeadLetterReason::none, true};
  }
  Entity& entity = *found;
  context_.begin(turn, *input);
  if (input.is_skipped())
    return InputSkips{context_, entities_, waiting_, life_.retries()}.reject(turn, entity);
  if (const auto reason = check_start(turn, entity, *input); reason != DeadLetterReason::none)
    return {reason};
  if (!is_new && input->message_number()) activity_.touch(turn, entity);
  std::unique_ptr<BlockingTurn> next = context_.blocking->make();
  visit_cause(context_, *input, [&](const auto& cause) {
    next->is_unhandled = missing_handler(context_.type_of(entity), cause) != nullptr;
    next->call = call_of(cause);
  });
  next->constructs = is_new;
  if (input->message() != nullptr) next->deadline_ns = input->message()->deadline_ns();
  next->input = input;
  life_.lend_to_pool(turn, entity, std::move(next));
  return {DeadLetterReason::none, true};
}

// A reply was screened when it arrived, but its entity may be parked between two attempts.
DeadLetterReason PoolTurns::check_start(Turn& turn, const Entity& entity, const Input& input) const {
  if (context_.guard().screens() && (!input.is_for<OpenAsk>() || entities_.is_retrying(entity))) {
    if (const auto reason = context_.guard().screen(turn); reason != DeadLetterReason::none) return reason;
  }
  const bool is_new = !has_object(entities_.attachment_of(entity)->mode);
  return is_new ? life_.check_new(turn, entity.id()) : DeadLetterReason::none;
}

TurnResult PoolTurns::complete(Turn& turn, BlockingTurn& done) {
  Entity* entity = entities_.at(done.entity);
  SHOAL_ASSERT(entity != nullptr);
  life_.take_from_pool(*entity);
  entities_.attachment_of(*entity)->left = done.left;
  context_.direct_outputs(turn);
  turn.apply(done.turn);
  if (done.capture && done.end == BlockingEnd::ran) {
    if (done.call) done.capture->set_outcome(turn, done.status);
    context_.shared_state->watches.end(*done.capture);
  }
  const TurnResult result = settle(turn, *entity, done);
  if (turn.input().is_request()) context_.requests().settle(turn, result);
  resume(done.entity);
  return result;
}

TurnResult PoolTurns::settle(Turn& turn, Entity& entity, BlockingTurn& done) {
  switch (done.end) {
    case BlockingEnd::ran:
      break;
    case BlockingEnd::construct_failed:
      return life_.not_constructed(turn, entity, done.status, **done.input);
    case BlockingEnd::too_late:
      turn.set_error("the deadline passed before the entity's turn");
      return {DeadLetterReason::deadline};
    case BlockingEnd::unhandled:
      return life_.unhandled(turn, entity, false, visit_cause(context_, **done.input, [&](const auto& cause) {
                               return missing_handler(*done.type, cause);
                             }));
    case BlockingEnd::not_begun:
      return {DeadLetterReason::none, true};
  }
  if (done.on_described) return {};
  context_.notify_followers(entity.hash());
  if (const EditTurn edit = std::exchange(done.edit, {}); edit.run) {
    if (!done.is_edited) return {};
    edit.on_applied(turn);
    life_.edited(turn, entity);
    return {};
  }
  if (done.switches_to.type != nullptr) {
    finish_switch(turn, entity, done);
    return {};
  }
  if (!done.call) {
    turn.count_sent(context_.memory->edges());
    life_.destroy_object(entity);
    life_.end(entity);
    return {};
  }
  report_call(context_, turn, entity, done);
  if (done.constructs) life_.constructed(turn, entity);
  if (!done.input) return life_.own_ended(turn, entity, done.status);
  const Input& input = **done.input;
  Attachment& attachment = *entities_.attachment_of(entity);
  if (input.message_number() && !done.constructs) activity_.touch(turn, entity);
  if (input.scheduled() == nullptr) attachment.last_message_ns = turn.steady_now_ns();
  if (done.status != SHOAL_STATUS_RETRY) life_.retries().end(entity, attachment);
  return life_.received(turn, entity, done.status, done.constructs, input);
}

// Makes the entity ready if it has more to do. A later incarnation is already ready.
void PoolTurns::resume(const EntityRef& ended) {
  Entity* entity = entities_.at(ended);
  if (entity == nullptr) return;
  Attachment& attachment = *entities_.attachment_of(*entity);
  if ((context_.flags().is_closing || context_.is_former_stand_in(*entity)) && stop_.stop_on_thread(*entity))
    return;
  if (attachment.mode == EntityMode::replaying && attachment.waiting.empty())
    attachment.mode = EntityMode::running;
  const bool has_next = attachment.stop_message_due || !attachment.own.empty() ||
                        may_take_message(attachment) || !attachment.held.empty();
  const bool is_empty = !has_object(attachment.mode) && attachment.mode_due == TimerId{};
  if (has_next || is_empty) waiting_.make_ready(*entity);
}

void PoolTurns::describe(std::string_view id, OnDescribed done) {
  Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr) return done(context_.not_active());
  const auto& own = entities_.attachment_of(*entity)->own;
  const auto waiting = std::count_if(
      own.begin(), own.end(), [](const OwnTurn& one) { return std::holds_alternative<OnDescribed>(one); });
  if (waiting >= describers_max) {
    return done(error(ErrorCode::overloaded,
                      "the entity is busy, and too many requests for its state are queued: try again later"));
  }
  waiting_.add_own(*entity, std::move(done));
}

// --- Batches

// Whatever is not batched here goes to `start`, which rejects a skipped input, or switches the entity first.
std::optional<BatchKind> PoolTurns::next_batch(const Turn& turn, const EntityRef& ready) {
  const Generations& generations = context_.generations();
  if (!generations.are_two() && !generations.old_type().behaviour.takes_batches()) return std::nullopt;
  if (queued(ready) == 0 || context_.blockers<Work::turn>().has_any(crash_gate)) return std::nullopt;
  Attachment* attachment = life_.prepare_waiting(ready);
  if (attachment == nullptr) return std::nullopt;
  const OwnedInput& input = attachment->next_queue().front();
  const auto message = input->message_number();
  if (!message || input.is_skipped()) return std::nullopt;
  Entity* entity = entities_.at(ready);
  if (!has_object(attachment->mode)) {
    entity = &life_.place(turn, *entity, message);
  } else if (needs_switch(*entity, *input)) {
    return std::nullopt;
  }
  const modules::EntityType& type = context_.type_of(*entity);
  const modules::MessageType* known = type.find_message(*message);
  const auto limits = known == nullptr ? shoal_batch_limits{} : type.behaviour.batch_limits(known->index);
  if (limits.size_max == 0) return std::nullopt;
  const bool is_retry = attachment->retries > 0;
  if (input.runs_alone() || context_.guard().splits_batches(turn.abi()->now_ns / ns_per_ms))
    return BatchKind{entity->side(), *message, 1, 0, is_retry};
  return BatchKind{entity->side(), *message, limits.size_max, limits.wait_ms, is_retry};
}

bool PoolTurns::is_batch_complete(const EntityRef& ready, const BatchKind& kind) const {
  const std::list<OwnedInput>& queue = entities_.attachment_of(*entities_.at(ready))->next_queue();
  return queue.size() >= kind.size_max ||
         !std::ranges::all_of(queue, [&queue](const auto& next) { return share_batch(queue.front(), next); });
}

std::size_t PoolTurns::queued(const EntityRef& ready) const {
  const Entity* entity = entities_.at(ready);
  const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  return attachment == nullptr || attachment->in_pool ? 0
                                                      : attachment->waiting.size() + attachment->held.size();
}

std::optional<OwnedInput> PoolTurns::take_batched(const EntityRef& ready,
                                                  const std::optional<OwnedInput>& first) {
  const Entity& entity = *entities_.at(ready);
  Attachment& attachment = *entities_.attachment_of(entity);
  if (first &&
      (!waiting_.has_next(entity, attachment) || !share_batch(*first, attachment.next_queue().front())))
    return std::nullopt;
  attachment.was_own = false;
  return waiting_.take(attachment);
}

TurnResult PoolTurns::add_to_batch(Turn& turn, const EntityRef& ready, const OwnedInput& input,
                                   BlockingTurn& batch) {
  Entity& entity = *entities_.at(ready);
  context_.begin(turn, *input);
  if (const auto reason = check_start(turn, entity, *input); reason != DeadLetterReason::none)
    return {reason};
  turn.enter(SHOAL_PHASE_BATCH);
  BlockingTurn& item = *batch.items.emplace_back(context_.blocking->make_for_batch());
  item.input = input;
  item.body = context_.body_of(*input).bytes;
  if (input->message() != nullptr) item.deadline_ns = input->message()->deadline_ns();
  life_.lend(turn, entity, item);
  if (batch.items.size() == 1) {
    batch.entity = item.entity;
    batch.turn.begin(context_.id, {.content = OwnCall{SHOAL_PHASE_BATCH}});
    batch.type = batch.turn.entity().type = item.type;
  }
  return {DeadLetterReason::none, true};
}

TurnResult PoolTurns::complete_item(Turn& turn, BlockingTurn& item, const BlockingTurn& batch,
                                    const BlockingTurn* next) {
  Entity& entity = *entities_.at(item.entity);
  Attachment& attachment = *entities_.attachment_of(entity);
  const bool is_last =
      next == nullptr || next->entity.shard != item.entity.shard || next->entity.block != item.entity.block;
  life_.take_from_pool(entity);
  attachment.in_pool = !is_last;
  context_.direct_outputs(turn);
  turn.apply(item.turn);
  if (batch.status != SHOAL_STATUS_OK) turn.set_error(batch.turn.error());
  const bool is_retried = batch.status == SHOAL_STATUS_RETRY;
  // The inputs of a failed batch are reported when they have run alone.
  if (item.end == BlockingEnd::ran && (is_retried || !batch.repeats_items())) {
    capture_batched(context_, turn, entity, item);
    report_call(context_, turn, entity, item);
  }
  TurnResult result{DeadLetterReason::none, true};
  if (!batch.repeats_items()) {
    result = settle_item(turn, entity, item);
  } else if (is_retried && is_last) {
    life_.retries().schedule(turn, entity, *item.input, TurnRetries::Cause::handler);
  } else {
    if (!is_retried) item.input->isolate();
    waiting_.put_back(attachment, *item.input);
  }
  if (turn.input().is_request()) context_.requests().settle(turn, result);
  if (is_last) resume(item.entity);
  return result;
}

TurnResult PoolTurns::settle_item(Turn& turn, Entity& entity, BlockingTurn& item) {
  if (item.end != BlockingEnd::ran) return settle(turn, entity, item);
  life_.retries().end(entity, *entities_.attachment_of(entity));
  if (item.status != SHOAL_STATUS_OK) return life_.failed_in_batch(turn, entity, item.status);
  return life_.received(turn, entity, item.status, false, **item.input);
}

}  // namespace shoal::engine
