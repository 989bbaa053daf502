// Entities whose turns may block: how they wait for a thread of their type's pool, how a turn goes there, and
// what follows when it has come back.

#include <algorithm>
#include <utility>

#include "host/lanes/entities/shard_receive.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::ptrdiff_t describers_max = 16;  // that wait for one entity

bool may_take_message(const Attachment& attachment) {
  if (attachment.waiting.empty() || attachment.mode == EntityMode::stopping) return false;
  return attachment.mode != EntityMode::backing_off || attachment.mode_due == TimerId{};
}

// Its last turn waits for a thread.
bool stops_already(const Attachment& attachment) {
  return std::any_of(attachment.own.begin(), attachment.own.end(),
                     [](const OwnTurn& own) { return std::holds_alternative<LastTurn>(own); });
}

}  // namespace

// The first message of an entity: it has its place, and no object until a thread has made it.
TurnResult Shard::wait_for_thread(Turn& turn, std::string_view id, std::uint64_t hash, Retained retained) {
  if (!may_keep(turn, retained, 0)) return {DeadLetterReason::overloaded};
  Entity& entity = entities_.insert(id, hash);
  attach(entity).mode = EntityMode::backing_off;
  return keep(turn, entity, std::move(retained));
}

void Shard::add_own(const Entity& entity, OwnTurn own) {
  attachment_of(entity)->own.push_back(std::move(own));
  make_ready(entity);
}

void Shard::drop_own(Attachment& attachment) {
  for (const OwnTurn& own : attachment.own) {
    if (std::holds_alternative<HeldReply>(own))
      options_.surroundings->lists.add(ShardList::reply_dropped, *this);
    if (const auto* done = std::get_if<OnDescribed>(&own)) {
      (*done)(error(ErrorCode::not_found, "the entity of type " + options_.type->name + " has just ended"));
    }
  }
  attachment.own.clear();
}

// The entity's own turns and its messages take turns, so that neither keeps the other waiting.
void Shard::start_own(Turn& turn, const EntityRef& ready) {
  for (;;) {
    Entity* entity = entities_.at(ready.block, ready.incarnation);
    Attachment* attachment = entity == nullptr ? nullptr : attachment_of(*entity);
    if (attachment == nullptr || attachment->in_pool) return;
    if (attachment->stop_message_due) {
      run_stop_message(turn, ready);
      return;
    }
    if (attachment->own.empty() || (attachment->was_own && may_take_message(*attachment))) return;
    OwnTurn own = std::move(attachment->own.front());
    attachment->own.pop_front();
    attachment->was_own = true;
    start_one(turn, *entity, std::move(own));
  }
}

// Sends it out, or nothing where it has become void meanwhile.
void Shard::start_one(Turn& turn, Entity& entity, OwnTurn own) {
  Attachment& attachment = *attachment_of(entity);
  if (const auto* due = std::get_if<TimerQueue::Due>(&own)) {
    fire(turn, entity, attachment, *due);
  } else if (auto* held = std::get_if<HeldReply>(&own)) {
    std::unique_ptr<BlockingTurn> next = options_.blocking->make();
    next->is_reply = true;
    next->call = [reply = std::move(*held)](const modules::EntityType& type, void* slot,
                                            const shoal_turn* abi) {
      const shoal_reply content{sizeof(shoal_reply), reply.status, reply.codec, 0, to_bytes(reply.body)};
      const shoal_continuation continuation{reply.continuation_id, 0, to_bytes(reply.payload)};
      return type.behaviour.on_reply(slot, abi, content, continuation);
    };
    begin(turn, start_of(SHOAL_PHASE_REPLY, entity));
    send(turn, entity, std::move(next));
  } else if (const auto* last = std::get_if<LastTurn>(&own)) {
    std::unique_ptr<BlockingTurn> next = options_.blocking->make();
    next->last_reason = last->reason;
    begin(turn, start_of(SHOAL_PHASE_STOP, entity));
    send(turn, entity, std::move(next));
  } else {
    auto& done = std::get<OnDescribed>(own);
    if (!has_object(attachment.mode)) return done(nobody());
    std::unique_ptr<BlockingTurn> next = options_.blocking->make();
    next->on_described = std::move(done);
    begin(turn, start_of(SHOAL_PHASE_STOP, entity));  // in which it may do nothing
    send(turn, entity, std::move(next));
  }
}

TurnResult Shard::start(Turn& turn, const EntityRef& ready, Retained& retained) {
  Entity& entity = *entities_.at(ready.block, ready.incarnation);
  Attachment& attachment = *attachment_of(entity);
  attachment.was_own = false;
  begin(turn, start_of(retained, entity));
  const bool is_new = !has_object(attachment.mode);
  if (is_new) {
    if (const auto reason = check_new(turn, entity.id()); reason != DeadLetterReason::none) return {reason};
  } else {
    note_activity(turn, entity);
  }
  const Body body = body_of(retained);  // of memory that stays where it is
  std::unique_ptr<BlockingTurn> next = options_.blocking->make();
  next->call = [body](const modules::EntityType& type, void* slot, const shoal_turn* abi) {
    return type.behaviour.receive(slot, abi, body.message_index, body.bytes);
  };
  next->constructs = is_new;
  if (retained.record() == nullptr) next->deadline_ns = retained.envelope().deadline_ns();
  next->retained = std::move(retained);
  send(turn, entity, std::move(next));
  return {DeadLetterReason::none, true};
}

TurnResult Shard::send(Turn& turn, Entity& entity, BlockingCall call) {
  std::unique_ptr<BlockingTurn> next = options_.blocking->make();
  next->call = std::move(call);
  send(turn, entity, std::move(next));
  return {};
}

// Requires: the lane's turn has begun as this one.
void Shard::send(Turn& turn, Entity& entity, std::unique_ptr<BlockingTurn> next) {
  prepare(turn, entity);
  next->turn.begin_like(turn);
  next->type = options_.type.get();
  next->entity = ref_of(entity);
  next->slot = entities_.slot(entity);
  next->rule = rule_of(entity);
  attachment_of(entity)->in_pool = true;
  options_.blocking->put(std::move(next));
}

TurnResult Shard::complete(Turn& turn, BlockingTurn& done) {
  Entity* entity = entities_.at(done.entity.block, done.entity.incarnation);
  SHOAL_ASSERT(entity != nullptr);
  Attachment& attachment = *attachment_of(*entity);
  attachment.in_pool = false;
  attachment.left = done.left;
  begin_near_log(turn);
  turn.take_over(done.turn);
  const TurnResult result = settle(turn, *entity, done);
  if (done.retained && done.retained->request()) remember_reply(turn, *done.retained->request(), result);
  go_on(done.entity);
  return result;
}

TurnResult Shard::settle(Turn& turn, Entity& entity, BlockingTurn& done) {
  switch (done.end) {
    case BlockingEnd::ran:
      break;
    case BlockingEnd::construct_failed:
      constructed(turn, entity, done.status);
      return {DeadLetterReason::construct_failed};
    case BlockingEnd::too_late:
      turn.set_error("the deadline passed before the entity's turn");
      return {DeadLetterReason::deadline};
    case BlockingEnd::not_begun:
      return {DeadLetterReason::none, true};
  }
  if (done.on_described) return {};
  if (!done.call) {
    destroy_object(entity);
    end(entity);
    return {};
  }
  if (done.constructs) constructed(turn, entity, SHOAL_STATUS_OK);
  if (done.retained && !done.constructs) note_activity(turn, entity);
  if (done.retained || done.is_reply) attachment_of(entity)->last_message_ns = turn.steady_now_ns();
  if (!done.retained) return own_ended(turn, entity, done.status);
  return received(turn, entity, done.status, done.constructs, [&] { return done.retained->copy(); });
}

// After a turn: what comes next. An incarnation that followed is ready already.
void Shard::go_on(const EntityRef& ended) {
  Entity* entity = entities_.at(ended.block, ended.incarnation);
  if (entity == nullptr) return;
  Attachment& attachment = *attachment_of(*entity);
  if (stopping_ && !stops_already(attachment)) return stop_on_thread(*entity);
  if (attachment.mode == EntityMode::replaying && attachment.waiting.empty())
    attachment.mode = EntityMode::running;
  const bool has_next =
      attachment.stop_message_due || !attachment.own.empty() || may_take_message(attachment);
  const bool is_empty = !has_object(attachment.mode) && attachment.mode_due == TimerId{};
  if (has_next || is_empty) make_ready(*entity);
}

// A thread gives the entity its last turn, after the one that is out.
void Shard::stop_on_thread(Entity& entity) {
  Attachment& attachment = *attachment_of(entity);
  if (attachment.in_pool || stops_already(attachment)) return;
  drop_waiting(attachment, stopping_->drop);
  cancel_timers(attachment);
  if (!has_object(attachment.mode)) {
    detach(entity);
    return entities_.erase(entity);
  }
  if (attachment.mode != EntityMode::stopping) leave_tracking(entity);
  attachment.mode = EntityMode::stopping;
  attachment.stop_message_due = false;
  add_own(entity, LastTurn{stopping_->reason});
}

Error Shard::nobody() const {
  return error(ErrorCode::not_found, "no active entity of type " + options_.type->name + " has this id");
}

void Shard::describe(std::string_view id, OnDescribed done) {
  if (!blocks()) return done(describe(id));
  Entity* entity = entities_.find(id, hash_of(id));
  if (entity == nullptr) return done(nobody());
  const auto& own = attachment_of(*entity)->own;
  const auto waiting = std::count_if(
      own.begin(), own.end(), [](const OwnTurn& one) { return std::holds_alternative<OnDescribed>(one); });
  if (waiting >= describers_max) {
    return done(error(ErrorCode::overloaded, "the entity is busy, and many wait to see it: try again later"));
  }
  add_own(*entity, std::move(done));
}

}  // namespace shoal::lanes
