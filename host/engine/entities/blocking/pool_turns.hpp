#pragma once
// PoolTurns schedules the turns of a shard whose entity type is blocking, and so runs in a thread pool. A
// turn is one run of an entity's code, such as the handling of one message. This class chooses a ready
// entity's next turn for the pool, and applies the result when the turn comes back. An entity has at most one
// turn in flight. A blocking type is never durable.
//
// An instance is owned by the shard and used only on the shard's lane.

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

 private:
  TurnResult start_one(Turn& turn, Entity& entity, OwnTurn own);
  TurnResult settle(Turn& turn, Entity& entity, BlockingTurn& done);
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
