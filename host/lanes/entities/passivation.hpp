#pragma once
// Passivation: makes entities leave memory because they are idle, because their shard is over its limit, or
// for want of memory. An entity for which messages wait stays.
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

  // Passivates entities that have had no message for too long. Looks at a bounded number of them; the next
  // call goes on.
  void passivate_idle(Turn& turn);

  // Passivates entities until the limit holds, and gives their number. Each look at an entity uses up one of
  // `tries`; a shard that is not done is listed again. Requires: the shard was taken out of the list
  // `over_limit`.
  std::uint32_t evict(Turn& turn, std::uint32_t& tries);
  // Sets another limit, or none. Entities beyond it leave with the next `evict`.
  void set_active_max(std::optional<std::uint32_t> limit) { activity_.set_active_max(limit, entities_); }

  // The idle times of the entities; null where they may not leave for want of memory.
  const IdleSweep* shed_candidates() const { return context_.policy.is_shed ? activity_.idle() : nullptr; }
  // Passivates the entity in a block of `shed_candidates`; false where it stays, since messages wait for it.
  bool shed(Turn& turn, std::uint32_t block);
  // Memory of ended entities that new ones will use.
  std::uint64_t reusable_bytes() const { return entities_.free_bytes(); }

 private:
  bool passivate(Turn& turn, Entity& entity);

  const ShardContext& context_;
  const ShardEntities& entities_;
  EntityActivity& activity_;
  EntityLife& life_;
};

}  // namespace shoal::lanes
