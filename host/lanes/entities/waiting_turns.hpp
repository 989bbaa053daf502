#pragma once
// WaitingTurns: the records and messages that wait at entities which cannot run them yet, and the entities'
// own turns that wait for a thread. It counts their bytes, and tells the lane or the port which entity is
// ready.
//
// Owned by the shard and used only on its lane. A message beyond the bounds of its entity or its type is
// refused as overloaded; a record or a reply never is, since its partition or its ask is bounded instead.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/turns/turn_result.hpp"

namespace shoal::lanes {

// Takes a record or message that has waited for an entity and gets no turn.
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
  // The message waits behind the others. Requires: the entity has an attachment.
  TurnResult add(Turn& turn, Entity& entity, Retained retained) const;
  // The first message of an entity whose type blocks waits; the entity has no object until a thread has made
  // it.
  TurnResult add_first(Turn& turn, std::string_view id, std::uint64_t hash, Retained retained);
  // Takes the oldest message out. Requires: one waits.
  Retained take(Attachment& attachment) const;
  // Undoes `take`.
  void put_back(Attachment& attachment, Retained retained) const;
  void stash(Attachment& attachment, Retained retained) const;
  // Stashed messages wait again, before all others.
  void unstash(const Entity& entity, Attachment& attachment) const;
  // Gives all messages to `dropped`, stashed ones first.
  void drop(Attachment& attachment, const DropWaiting& dropped) const;

  // Requires: the type blocks.
  void add_own(const Entity& entity, OwnTurn own) const;
  // The incarnation ends. Its replies wait for the next one.
  void drop_own(Attachment& attachment) const;

  // The lane is to run what waits for the entity.
  void make_ready(const Entity& entity) const;

 private:
  bool has_capacity(Turn& turn, const Retained& retained, std::size_t entity_bytes) const;
  void push(Attachment& attachment, Retained retained) const;

  const ShardContext& context_;
  ShardEntities& entities_;
};

}  // namespace shoal::lanes
