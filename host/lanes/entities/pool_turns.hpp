#pragma once
// PoolTurns: schedules the turns of a shard whose type blocks. It chooses a ready entity's next turn for the
// pool, and applies the result when the turn comes back. Such a type is never durable.
//
// Owned by the shard and used only on its lane. An entity has at most one turn in flight.

#include <string_view>

#include "host/lanes/entities/entity_activity.hpp"
#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/own_turns.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/shard_stop.hpp"
#include "host/lanes/entities/waiting_turns.hpp"

namespace shoal::lanes {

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

  // Submits one of the entity's own turns, if that is next. The result is that of a dropped timer.
  // Requires: the port has capacity.
  TurnResult start_own(Turn& turn, const EntityRef& ready);
  // Submits the turn of a queued message. If the result is `retained`, the turn now owns the message.
  // Requires: the port has capacity.
  TurnResult start(Turn& turn, const EntityRef& ready, Retained& retained);
  // Completes a turn that has come back, and returns the result for its message.
  TurnResult complete(Turn& turn, BlockingTurn& done);
  // Calls `done` with the entity's state as one JSON value, taken between two of its turns.
  void describe(std::string_view id, OnDescribed done);

 private:
  TurnResult start_one(Turn& turn, Entity& entity, OwnTurn own);
  TurnResult settle(Turn& turn, Entity& entity, BlockingTurn& done);
  void go_on(const EntityRef& ended);
  void start_switch(Turn& turn, Entity& entity);
  void finish_switch(Turn& turn, Entity& entity, const BlockingTurn& done);
  bool needs_switch(const Entity& entity, const Retained& retained) const;

  const ShardContext& context_;
  ShardEntities& entities_;
  EntityActivity& activity_;
  const WaitingTurns& waiting_;
  EntitySwitch& switches_;
  EntityLife& life_;
  OwnTurns& own_turns_;
  ShardStop& stop_;
};

}  // namespace shoal::lanes
