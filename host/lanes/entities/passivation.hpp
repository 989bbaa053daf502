#pragma once
// Passivation: removes entities from memory because they are idle, their shard is over its limit, or the
// process is short of memory. An entity with queued messages is not passivated.
//
// Owned by the shard and used only on its lane, between turns.

#include <cstdint>
#include <optional>

#include "host/lanes/entities/entity_activity.hpp"
#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"

namespace shoal::lanes {

class Passivation {
 public:
  Passivation(const ShardContext& context, const ShardEntities& entities, EntityActivity& activity,
              EntityLife& life)
      : context_(context), entities_(entities), activity_(activity), life_(life) {}

  // Passivates entities that have been idle for too long. Each call examines a bounded number of them.
  void passivate_idle(Turn& turn);

  // Passivates entities until the shard is within its limit, and returns their number. Each candidate uses
  // one of `tries`; an unfinished shard is listed again. Requires: the shard was removed from the list
  // `over_limit`.
  std::uint32_t evict(Turn& turn, std::uint32_t& tries);
  // Changes or removes the limit. The next `evict` passivates the excess.
  void set_active_max(std::optional<std::uint32_t> limit) { activity_.set_active_max(limit, entities_); }

  // The idle times of the entities, or null if they may not be passivated under memory pressure.
  const IdleSweep* shed_candidates() const { return context_.policy.is_shed ? activity_.idle() : nullptr; }
  // Passivates the entity in a block of `shed_candidates`. Returns false if it has queued messages.
  bool shed(Turn& turn, std::uint32_t block);
  // The memory of ended entities, which new ones will reuse.
  std::uint64_t reusable_bytes() const { return entities_.free_bytes(); }

 private:
  bool passivate(Turn& turn, Entity& entity);

  const ShardContext& context_;
  const ShardEntities& entities_;
  EntityActivity& activity_;
  EntityLife& life_;
};

}  // namespace shoal::lanes
