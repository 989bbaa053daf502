#pragma once
// ShardStop: ends all entities of a shard: in slices when the shard closes, at once when it has lost its log.
//
// Owned by the shard and used only on its lane.

#include <cstdint>
#include <functional>

#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/waiting_turns.hpp"

namespace shoal::lanes {

class ShardStop {
 public:
  ShardStop(const ShardContext& context, ShardEntities& entities, const WaitingTurns& waiting,
            EntityLife& life)
      : context_(context), entities_(entities), waiting_(waiting), life_(life) {}

  // Where the type has a stop message: gives it to the entities that run, as long as `may_go_on()`. True when
  // all of them have stopped. An entity that is made meanwhile may get none. Requires: begin was not called.
  bool send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on);

  // The shard makes no more entities. `drop` gets the messages that wait for those which end.
  void begin(shoal_stop_reason reason, DropWaiting drop);
  // Ends entities as long as `may_go_on()`, with their last turns where the shard is open. True when none is
  // left. Requires: begin was called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Makes the entity's last turn wait for a thread. False where it does already, or another turn is out: that
  // one has to come back first. Requires: the type blocks, and begin was called.
  bool stop_on_thread(Entity& entity);

  // Destroys all entities without last turns.
  void discard_all(const DropWaiting& drop);

 private:
  void stop(Turn& turn, Entity& entity);
  void discard(Entity& entity, const DropWaiting& drop);

  const ShardContext& context_;
  ShardEntities& entities_;
  const WaitingTurns& waiting_;
  EntityLife& life_;
  shoal_stop_reason reason_ = 0;
  DropWaiting drop_;
  std::uint32_t next_block_ = 0;
  std::uint32_t next_untold_block_ = 0;  // those before it have had their stop message
};

}  // namespace shoal::lanes
