#pragma once
// PoolTurns: the turns of a shard whose type blocks: which turn of a ready entity goes to the pool next, and
// what follows when it has come back. Such a type is never durable.
//
// Owned by the shard and used only on its lane. An entity has one turn out at most.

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

  // Sends out a turn of the entity's own, if one waits and is next. Requires: the port has room.
  // The result is that of a timer that was dropped.
  TurnResult start_own(Turn& turn, const EntityRef& ready);
  // Sends out the turn of a message that has waited. Where the result is `retained`, the turn has taken the
  // message with it. Requires: the port has room.
  TurnResult start(Turn& turn, const EntityRef& ready, Retained& retained);
  // Takes a turn back. The result is that of its message.
  TurnResult complete(Turn& turn, BlockingTurn& done);
  // Gives `done` the entity's state as one JSON value, between two of its turns.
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
