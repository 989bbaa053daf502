#pragma once
// PoolTurns schedules the turns of a shard whose entity type is blocking, and so runs in a thread pool. A
// turn is one run of an entity's code, such as the handling of one message. This class chooses a ready
// entity's next turn for the pool, and applies the result when the turn comes back. An entity has at most one
// turn in flight. A blocking type is never durable.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <optional>
#include <string_view>

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/memory/entity_activity.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/shard_stop.hpp"
#include "host/engine/entities/timers/own_turns.hpp"
#include "host/engine/entities/waiting_turns.hpp"

namespace shoal::engine {

class PoolTurns {
 public:
  PoolTurns(const ShardContext& context, ShardEntities& entities, EntityActivity& activity,
            const WaitingTurns& waiting, EntitySwitch& switches, EntityLife& life, OwnTurns& own_turns,
            ShardStop& stop)
      : context_(context),
        entities_(entities),
        activity_(activity),
        waiting_(waiting),
        switches_(switches),
        life_(life),
        own_turns_(own_turns),
        stop_(stop) {}

  // Submits the entity's next turn if that turn is an OwnTurn, such as a timer, rather than a queued message.
  // If the turn had to be dropped instead, the result gives the reason; otherwise the result is empty.
  // Requires: the BlockingPort has capacity.
  TurnResult start_own(Turn& turn, const EntityRef& ready);
  // Submits the turn of a queued message. If the result has `retained` set, the submitted turn has taken a
  // copy of the input.
  // Requires: the BlockingPort has capacity.
  TurnResult start(Turn& turn, const EntityRef& ready, const OwnedInput& input);
  // Completes a turn that has come back from the pool, and returns the result for the turn's message.
  TurnResult complete(Turn& turn, BlockingTurn& done);
  // Calls `done` with the entity's state as one JSON value. The state is read between two turns of the
  // entity.
  void describe(std::string_view id, OnDescribed done);

  // --- Batches (see README.md)
  // Returns the kind of batch that the entity's next input needs, or nullopt if it needs none or cannot run.
  std::optional<BatchKind> next_batch(const Turn& turn, const EntityRef& ready);
  // Whether waiting cannot add to the entity's part of a batch. Requires: `next_batch` has returned `kind`.
  bool is_batch_complete(const EntityRef& ready, const BatchKind& kind) const;
  // The number of inputs in the entity's mailbox; 0 if it is gone, or has a turn in flight.
  std::size_t queued(const EntityRef& ready) const;
  // Dequeues the entity's next input. If `first` is set, it does so only if both fit in one batch.
  // Requires: `next_batch` has returned a kind, and only `add_to_batch` has been called since.
  std::optional<OwnedInput> take_batched(const EntityRef& ready, const std::optional<OwnedInput>& first);
  // Like `start`, but appends an item to `batch`.
  TurnResult add_to_batch(Turn& turn, const EntityRef& ready, const OwnedInput& input, BlockingTurn& batch);
  // Like `complete`, for an item of `batch`. If the batch repeats its items, they must come in reverse order.
  // `next` is the item that the caller will complete next, or null.
  TurnResult complete_item(Turn& turn, BlockingTurn& item, const BlockingTurn& batch,
                           const BlockingTurn* next);

 private:
  TurnResult start_one(Turn& turn, Entity& entity, OwnTurn own);
  TurnResult settle(Turn& turn, Entity& entity, BlockingTurn& done);
  TurnResult settle_item(Turn& turn, Entity& entity, BlockingTurn& item);
  DeadLetterReason check_start(Turn& turn, const Entity& entity, const Input& input) const;
  void resume(const EntityRef& ended);
  TurnResult start_worker(Turn& turn, Entity& unplaced);
  void start_switch(Turn& turn, Entity& entity);
  void finish_switch(Turn& turn, Entity& entity, const BlockingTurn& done);
  bool needs_switch(const Entity& entity, const Input& input) const;

  const ShardContext& context_;
  ShardEntities& entities_;
  EntityActivity& activity_;
  const WaitingTurns& waiting_;
  EntitySwitch& switches_;
  EntityLife& life_;
  OwnTurns& own_turns_;
  ShardStop& stop_;
};

}  // namespace shoal::engine
