#pragma once
// EntitySnapshots: serializes the objects of durable entities for the inactive states and the log, and loads
// states into new objects.
//
// Owned by the shard and used only on its lane. It neither constructs nor destroys objects.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "host/lanes/entities/entity_switch.hpp"
#include "host/lanes/entities/inactive_states.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/unrecovered_entities.hpp"

namespace shoal::lanes {

class EntitySnapshots {
 public:
  EntitySnapshots(const ShardContext& context, ShardEntities& entities, InactiveStates& states,
                  UnrecoveredEntities& unrecovered, EntitySwitch& switches)
      : context_(context),
        entities_(entities),
        states_(states),
        unrecovered_(unrecovered),
        switches_(switches) {}

  // Whether the entity's state has to be read from the store first. `entity` may be null.
  bool is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const;
  // Requests the state, and queues the entity's messages meanwhile. Inserts the entity if `entity` is null.
  Entity& await_state(Entity* entity, std::string_view id, std::uint64_t hash);
  // Prepares the state of an entity without an object for the generation on `side`, and returns the side that
  // can load it. Requires: there are two generations.
  Side adapt(const Turn& turn, Entity& entity, Side side);
  // Loads the state that the entity had when it left memory into its new object. Returns the state's version
  // if the object cannot read it.
  std::optional<std::uint32_t> load(Entity& entity);

  // Saves the state of an entity that is leaving memory. Requires: there is an object in the slot.
  void retain(Turn& turn, Entity& entity);
  // Retains the state that an earlier turn of this batch staged for the entity. Returns false if there is
  // none.
  bool retain_staged(const Entity& entity);

  // Appends a snapshot of the entity's object to the log, and returns its size. Returns 0 if the entity has
  // no object, or nothing in the log.
  std::size_t append_active(const Entity& entity);
  void append(const journal::StoredState& state);
  // Appends an inactive state in a form that the remaining generation can load, or else adds it to `stuck`.
  // Requires: the rollout is final, and the ledger tracks puts and has no other state for the entity.
  void append_checked(const Turn& turn, const journal::SharedState& state, StuckEntities& stuck);
  // Appends the state of an entity that is activated during a checkpoint, which may already have passed its
  // block. Requires: the turn has done nothing yet.
  void append_again(Turn& turn, const Entity& entity);

 private:
  journal::SharedState state_at_hand(const Entity& entity) const;
  bool save(const Entity& entity);
  void append(const journal::SharedState& state, std::uint64_t hash);

  const ShardContext& context_;
  ShardEntities& entities_;
  InactiveStates& states_;
  UnrecoveredEntities& unrecovered_;
  EntitySwitch& switches_;
  std::vector<std::uint8_t> snapshot_;  // reused
};

}  // namespace shoal::lanes
