#pragma once
// WaitingTurns: the entities' mailboxes: records and messages that an entity cannot run yet, and its own
// turns that wait for a thread. It accounts for their bytes, and notifies the lane or the port when an entity
// is ready.
//
// Owned by the shard and used only on its lane. A message that exceeds the limit of its entity or type is
// refused as overloaded. Records and replies never are, because their partitions and asks are bounded
// instead.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/turns/turn_result.hpp"

namespace shoal::lanes {

// Receives a queued record or message that will get no turn.
using DropWaiting = std::function<void(const Retained&)>;

class WaitingTurns {
 public:
  WaitingTurns(const ShardContext& context, ShardEntities& entities)
      : context_(context), entities_(entities) {}

  // Whether a new message has to wait. `attachment` is its entity's, or null.
  bool has_to_wait(const Attachment* attachment) const {
    return attachment != nullptr &&
           (context_.blocks() || attachment->mode != EntityMode::running || !attachment->waiting.empty());
  }
  // Appends the message to the entity's queue. Requires: the entity has an attachment.
  TurnResult add(Turn& turn, Entity& entity, Retained retained) const;
  // Queues the first message of a blocking entity, which has no object until a pool thread constructs it.
  TurnResult add_first(Turn& turn, std::string_view id, std::uint64_t hash, Retained retained);
  // Dequeues the oldest message. Requires: there is one.
  Retained take(Attachment& attachment) const;
  // Undoes `take`.
  void put_back(Attachment& attachment, Retained retained) const;
  void stash(Attachment& attachment, Retained retained) const;
  // Moves the stashed messages to the front of the queue.
  void unstash(const Entity& entity, Attachment& attachment) const;
  // Passes all messages to `dropped`, stashed ones first.
  void drop(Attachment& attachment, const DropWaiting& dropped) const;

  // Requires: the type blocks.
  void add_own(const Entity& entity, OwnTurn own) const;
  // Drops the own turns of an incarnation that ends. Its replies wait for the next one.
  void drop_own(Attachment& attachment) const;

  // Schedules the entity's queued work on the lane.
  void make_ready(const Entity& entity) const;

 private:
  bool has_capacity(Turn& turn, const Retained& retained, std::size_t entity_bytes) const;
  void push(Attachment& attachment, Retained retained) const;

  const ShardContext& context_;
  ShardEntities& entities_;
};

}  // namespace shoal::lanes
