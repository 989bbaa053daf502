#pragma once
// Passivation removes entities from memory because they are idle, because their shard has too many active
// entities, or because the process is short of memory. An entity with queued messages is not passivated.
//
// An instance is owned by the shard and used only on the shard's lane. It is never called while an entity's
// handler is running.

#include <cstdint>
#include <optional>

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/memory/entity_activity.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

class Passivation {
 public:
  Passivation(const ShardContext& context, const ShardEntities& entities, EntityActivity& activity,
              EntityLife& life)
      : context_(context), entities_(entities), activity_(activity), life_(life) {}

  // Passivates entities that have been idle for too long. Each call examines a bounded number of entities.
  void passivate_idle(Turn& turn);

  // Passivates entities until the shard is within its limit, and returns how many were passivated. Each
  // candidate decrements `tries`. If `tries` runs out, the shard is put on the lane's work list `over_limit`
  // again.
  // Requires: the shard was removed from that list.
  std::uint32_t evict(Turn& turn, std::uint32_t& tries);
  // Changes or removes the limit on active entities. The next `evict` passivates the excess.
  void set_active_max(std::optional<std::uint32_t> limit) { activity_.set_active_max(limit, entities_); }

  // Returns the idle times of the entities, or null if the type's entities may not be passivated under memory
  // pressure.
  const IdleSweep* shed_candidates() const { return context_.policy.is_shed ? activity_.idle() : nullptr; }
  // Passivates the entity with this EntityTable block number, taken from `shed_candidates`. Returns false if
  // the entity has queued messages.
  bool shed(Turn& turn, std::uint32_t block);
  // The memory that ended entities have left, and that new entities will reuse.
  std::uint64_t reusable_bytes() const { return entities_.free_bytes(); }

 private:
  bool passivate(Turn& turn, Entity& entity);

  const ShardContext& context_;
  const ShardEntities& entities_;
  EntityActivity& activity_;
  EntityLife& life_;
};

}  // namespace shoal::engine
