#pragma once
// ShardStop ends all entities of a shard. It works in time slices when the shard closes, and ends all
// entities at once when the shard has lost its log. An entity's last turn is the call of its `on_stop`.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstdint>
#include <functional>

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/waiting_turns.hpp"

namespace shoal::engine {

class ShardStop {
 public:
  ShardStop(const ShardContext& context, ShardEntities& entities, const WaitingTurns& waiting,
            EntityLife& life)
      : context_(context), entities_(entities), waiting_(waiting), life_(life) {}

  // If the type has a stop message, sends that message to the running entities as long as `may_go_on()` is
  // true. Returns true when all entities have stopped. An entity that is created meanwhile may not get the
  // message.
  // Requires: `begin` was not called.
  bool send_stop_messages(Turn& turn, const std::function<bool()>& may_go_on);

  // The shard creates no more entities from now on. `drop` receives the queued messages of the entities that
  // end.
  void begin(shoal_stop_reason reason, DropWaiting drop);
  // Ends entities as long as `may_go_on()` is true, and runs their last turns if the shard is open and not
  // suspended. Returns true when no entity is left. Requires: `begin` was called.
  bool stop_some(Turn& turn, const std::function<bool()>& may_go_on);
  // Queues the entity's last turn for a pool thread. Returns false if the last turn is already queued, or if
  // the entity has other work in the pool. Requires: the type is a blocking type, and `begin` was called.
  bool stop_on_thread(Entity& entity);

  // Like `stop_some`, but runs no last turns, and ends only the entities that have timers or queued messages.
  bool discard_attached(const std::function<bool()>& may_go_on);
  // Destroys all entities without last turns.
  void discard_all(const DropWaiting& drop);
  // Ends the worker's stand-in, if there is one, without `on_stop`. One whose turn is in flight ends after
  // it.
  void end_stand_in();

 private:
  void stop(Turn& turn, Entity& entity);
  void discard(Entity& entity, const DropWaiting& drop);

  const ShardContext& context_;
  ShardEntities& entities_;
  const WaitingTurns& waiting_;
  EntityLife& life_;
  shoal_stop_reason reason_ = 0;  // 0 until `begin`, which means no last turn
  DropWaiting drop_ = [](const Input&) {};
  std::uint32_t next_block_ = 0;
  std::uint32_t next_attached_block_ = 0;
  // The position in the EntityTable that `send_stop_messages` has reached.
  std::uint32_t next_untold_block_ = 0;
};

}  // namespace shoal::engine
