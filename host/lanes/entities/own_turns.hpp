#pragma once
// OwnTurns: the turns of an active entity that no message causes: timers, the receive timeout and the stop
// message. For a blocking type they are submitted to its pool.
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

  // Handles a due timer of one of the entities.
  TurnResult run_timer(Turn& turn, const TimerQueue::Due& due);
  // Runs the stop message of a passivating entity, unless it has already run.
  TurnResult run_stop_message(Turn& turn, const EntityRef& ready);

  // Runs a timer without queueing it. Requires: for a blocking type, the entity's turn may be submitted now.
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
