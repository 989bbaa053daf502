#pragma once
// OwnTurns runs an active entity's code when the cause is not an incoming message, but a timer, the receive
// timeout or the type's stop message. Each such run is called a turn. For a blocking entity type, the turns
// are submitted to the type's thread pool.
//
// An instance is owned by the shard and used only on the shard's lane.

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/timers/entity_timers.hpp"
#include "host/engine/entities/waiting_turns.hpp"

namespace shoal::engine {

class OwnTurns {
 public:
  OwnTurns(const ShardContext& context, const ShardEntities& entities, const EntityTimers& timers,
           const WaitingTurns& waiting, EntityLife& life)
      : context_(context), entities_(entities), timers_(timers), waiting_(waiting), life_(life) {}

  // Handles a due timer of one of the shard's entities.
  TurnResult run_timer(Turn& turn, const TimerQueue::Due& due);
  // Handles a timer that `run_timer` has deferred.
  TurnResult run_deferred_timer(Turn& turn, const TimerQueue::Due& due);
  // Runs the stop message of a passivating entity, unless the message has already run.
  TurnResult run_stop_message(Turn& turn, const EntityRef& ready);

  // Runs a timer without queueing it. Requires: if the type is blocking, a turn of the entity may be
  // submitted now.
  TurnResult fire(Turn& turn, Entity& entity, Attachment& attachment, const TimerQueue::Due& due);

 private:
  void enter(Turn& turn, Entity& entity) const;
  TurnResult run_scheduled(Turn& turn, Entity& entity, const ScheduledTurn& scheduled);
  TurnResult fire_durable(Turn& turn, Entity& entity);
  TurnResult fire_receive_timeout(Turn& turn, Entity& entity, Attachment& attachment);
  TurnResult end_mode(Turn& turn, Entity& entity, Attachment& attachment);
  void note_stop_timeout(const Entity& entity) const;

  const ShardContext& context_;
  const ShardEntities& entities_;
  const EntityTimers& timers_;
  const WaitingTurns& waiting_;
  EntityLife& life_;
  ScheduledTurn named_;  // the last named timer, to which the input of a durable turn points
};

}  // namespace shoal::engine
