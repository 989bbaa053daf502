#pragma once
// Expiry erases the entities of a durable shard that have not changed for `erase_after`. It runs no turn, and
// loads no state. host/features/expiry/README.md describes the design.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/failures/unrecovered_entities.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

class Expiry {
 public:
  // What is left to do of one tick's share of the sweep.
  struct Sweep {
    std::int64_t before_ms = 0;  // entities that last changed before this Unix time have expired
    std::size_t count = 0;       // the entities to examine, not counting those that are erased
  };

  Expiry(const ShardContext& context, const ShardEntities& entities, const UnrecoveredEntities& unrecovered,
         EntityLife& life)
      : context_(context), entities_(entities), unrecovered_(unrecovered), life_(life) {}

  // Continues the sweep by a bounded step, which erases at most `erasures_max` entities.
  // Requires: the type has `erase_after`, and the shard may run reminders.
  void step(Turn& turn, Sweep& sweep, std::size_t erasures_max);

 private:
  bool is_in_use(std::string_view id) const;

  const ShardContext& context_;
  const ShardEntities& entities_;
  const UnrecoveredEntities& unrecovered_;
  EntityLife& life_;
};

}  // namespace shoal::engine
