#pragma once
// WaitingTurns manages the entities' mailboxes. A mailbox holds the Kafka records and messages that an entity
// cannot run yet. For a blocking type, it also holds the entity's "own turns": work such as timers and
// replies that waits for a pool thread. This class accounts for the queued bytes, and notifies the lane or
// the BlockingPort when an entity is ready.
//
// An instance is owned by the shard and used only on the shard's lane. A message that exceeds the byte limit
// of its entity or type is refused as overloaded, and then waits in MessageRun or at its sender. Kafka
// records and replies are never refused, because there are separate limits per partition and on open asks.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/turns/turn_result.hpp"

namespace shoal::engine {

// Receives a queued Kafka record or message that will never be handled.
using DropWaiting = std::function<void(const Input&)>;

class WaitingTurns {
 public:
  WaitingTurns(const ShardContext& context, ShardEntities& entities)
      : context_(context), entities_(entities) {}

  // Whether a new message has to be queued. `attachment` belongs to the receiving entity, and may be null.
  bool has_to_wait(const Attachment* attachment) const {
    return attachment != nullptr &&
           (context_.blocks() || attachment->mode != EntityMode::running || !attachment->waiting.empty());
  }
  bool has_to_wait_as_record(const Attachment* attachment) const {
    return attachment != nullptr && (has_to_wait(attachment) || !attachment->held.empty());
  }
  bool has_to_wait(const Attachment* attachment, const Envelope& message) const {
    return has_to_wait(attachment) ||
           (attachment != nullptr && attachment->has_held_tells() && message.has_tell_mark());
  }
  // Appends the turn's input to the entity's queue. Requires: the entity has an attachment.
  TurnResult add(Turn& turn, Entity& entity) const;
  // Queues the first message of a blocking entity, which has no object until a pool thread constructs it.
  TurnResult add_first(Turn& turn, std::uint64_t hash);
  // Queues a message of a gated shard (see CrashGuard). `entity` may be null.
  TurnResult defer(Turn& turn, Entity* entity);
  // While the entity's ordered asks are at their limit, or the shard's circuit breaker is open, this sets
  // aside the Kafka records at the front of its queue, so that messages and replies can pass them. An open
  // breaker does the same to reliable tells. Returns whether anything can run now.
  bool has_next(const Entity& entity, Attachment& attachment) const;
  // Schedules the entities whose input was set aside while the circuit breaker was open.
  void release_breaker_held() const;
  // Dequeues the oldest message that can run. Requires: there is one.
  OwnedInput take(Attachment& attachment) const;
  // Undoes `take`.
  void put_back(Attachment& attachment, OwnedInput input) const;
  // Gives the turn's input a stamp if it has none, and returns it. Stamps follow the Unix time in
  // microseconds, so that they keep growing when the shard is opened again.
  std::uint64_t stamp(const Turn& turn, OwnedInput& input) const;
  void stash(const Turn& turn, Attachment& attachment, OwnedInput input) const;
  // The ids of the entities that have a stash, by the stamp of its first message.
  const std::map<std::uint64_t, std::string>& stashes() const { return stashes_; }
  // Marks the stashed messages with stamps up to `through` as skipped, moves them to the front of the queue,
  // and returns their number.
  std::size_t skip_stashed(const Entity& entity, Attachment& attachment, std::uint64_t through) const;
  // Moves the stashed messages to the front of the queue.
  void unstash(const Entity& entity, Attachment& attachment) const;
  // Removes all messages and passes them to `dropped`, stashed messages first.
  void drop(Attachment& attachment, const DropWaiting& dropped) const;
  // Visits the Kafka records that wait for ordered asks, and removes those for which `removes` returns true.
  void remove_held_if(const std::function<bool(const Input&)>& removes) const;

  // Requires: the type is a blocking type.
  void add_own(const Entity& entity, OwnTurn own) const;
  // Drops the own turns of an entity that ends. Queued replies are kept until the entity is created again.
  void drop_own(Attachment& attachment) const;

  // Schedules the entity's queued work on the lane.
  void make_ready(const Entity& entity) const;

 private:
  bool has_capacity(Turn& turn, const OwnedInput& input, std::optional<std::size_t> entity_bytes) const;
  TurnResult add(Turn& turn, Entity& entity, OwnedInput input) const;
  void push(Attachment& attachment, OwnedInput input) const;
  static void requeue_held(Attachment& attachment);

  const ShardContext& context_;
  ShardEntities& entities_;
  mutable EntityIds breaker_held_;                        // bounded like the queued records
  mutable std::map<std::uint64_t, std::string> stashes_;  // likewise
  mutable std::uint64_t last_stamp_ = 0;
};

}  // namespace shoal::engine
