#pragma once
// OwnTurns: the turns of an active entity that no message causes: timers, the receive timeout and its stop
// message. Where the type blocks they go to a thread of its pool.
//
// Owned by the shard and used only on its lane.

#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/entity_timers.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/waiting_turns.hpp"

namespace shoal::lanes {

class OwnTurns {
 public:
  OwnTurns(const ShardContext& context, const ShardEntities& entities, const EntityTimers& timers,
           const WaitingTurns& waiting, EntityLife& life)
      : context_(context), entities_(entities), timers_(timers), waiting_(waiting), life_(life) {}

  // Runs what a timer of one of the entities stands for.
  TurnResult run_timer(Turn& turn, const TimerQueue::Due& due);
  // Runs the stop message of an entity that is to passivate with one, if it has not had it.
  TurnResult run_stop_message(Turn& turn, const EntityRef& ready);

  // Runs a timer without waiting. Requires: where the type blocks, the entity's turn may go out now.
  TurnResult fire(Turn& turn, Entity& entity, Attachment& attachment, const TimerQueue::Due& due);

 private:
  template <class Call>
  TurnResult run_own(Turn& turn, Entity& entity, Call&& call);
  TurnResult fire_receive_timeout(Turn& turn, Entity& entity, Attachment& attachment);
  TurnResult end_mode(Turn& turn, Entity& entity, Attachment& attachment);
  void note_stop_timeout(const Entity& entity) const;

  const ShardContext& context_;
  const ShardEntities& entities_;
  const EntityTimers& timers_;
  const WaitingTurns& waiting_;
  EntityLife& life_;
};

}  // namespace shoal::lanes
