#pragma once
// Passivation removes entities from memory because they are idle, because their shard has too many active
// entities, or because the process is short of memory. An entity with queued messages is not passivated.
//
// Memory pressure gives the shard a second limit, whose victims the CLOCK algorithm selects. It needs only a
// bit in each entity's header, so the limit can begin at any time, and at no cost. A durable shard whose
// table is much larger than that limit evicts its last blocks instead, and frees their memory.
//
// An instance is owned by the shard and used only on the shard's lane. It is never called while an entity's
// handler is running.

#include <cstdint>
#include <functional>
#include <optional>

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/memory/entity_activity.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

class Passivation {
 public:
  // Tells whether the state store's backlog can take another state.
  using HasCapacity = std::function<bool()>;

  Passivation(const ShardContext& context, ShardEntities& entities, EntityActivity& activity,
              EntityLife& life)
      : context_(context), entities_(entities), activity_(activity), life_(life) {}

  // Passivates entities that have been idle for too long. Each call examines a bounded number of entities.
  void passivate_idle(Turn& turn, const HasCapacity& has_capacity);
  // For how long those calls may pause.
  std::int64_t pause_max_ms() const {
    if (activity_.idle() == nullptr || active() == 0) return INT64_MAX;
    return activity_.idle()->pause_ticks_max() * (IdleSweep::tick_ns / 1'000'000);
  }
  // Passivates the entities that have neither a stored state nor rows, now that their rows have expired.
  // Requires: the shard is durable.
  void passivate_expired(Turn& turn, const HasCapacity& has_capacity);

  // Passivates entities until the shard is within its limit, and returns how many were passivated. Each
  // candidate decrements `tries`. If `tries` or the capacity runs out, the shard is put on the lane's work
  // list `over_limit` again. Requires: the shard was removed from that list.
  std::uint32_t evict(Turn& turn, std::uint32_t& tries, const HasCapacity& has_capacity);
  // Changes or removes the limit on active entities. The next `evict` passivates the excess.
  void set_active_max(std::optional<std::uint32_t> limit) { activity_.set_active_max(limit, entities_); }

  // Like `evict`, for the limit of memory pressure. It evicts what the activations since the last call owe,
  // and at most `more` other entities. The result also counts steps that only free memory.
  std::uint32_t shed(Turn& turn, std::uint32_t more, const HasCapacity& has_capacity);
  // Returns that limit, or the number of entities if there is none. Its fraction lets small raises add up.
  double pressure_max() const;
  // Changes or removes that limit. Entities that take an estimated `floor_bytes` stay in any case.
  void set_pressure_max(std::optional<double> limit, std::uint64_t floor_bytes);
  // The entities that are in memory and are not stopping.
  std::uint32_t active() const { return activity_.size(); }
  // The memory that ended entities have left, and that new entities will reuse.
  std::uint64_t reusable_bytes() const { return entities_.free_bytes(); }

 private:
  bool passivate(Turn& turn, Entity& entity);
  bool shed_one(Turn& turn);
  Entity* next_victim();
  bool may_shed(const Entity& entity) const;
  bool is_oversized() const;
  bool has_excess() const { return activity_.size() > activity_.pressure_max() || is_oversized(); }
  void apply_pressure_max();

  const ShardContext& context_;
  ShardEntities& entities_;
  EntityActivity& activity_;
  EntityLife& life_;
  std::optional<double> pressure_max_;  // without the floor
  std::uint64_t floor_bytes_ = 0;
  std::uint64_t state_bytes_ = 0;  // a moving average of the states that were shed, or 0
  std::uint32_t hand_ = 0;         // the next block that CLOCK examines
};

}  // namespace shoal::engine
