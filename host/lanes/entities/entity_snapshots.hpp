#pragma once
// EntitySnapshots: turns the objects of durable entities into bytes, for the inactive states and the log, and
// gives new objects their bytes back.
//
// Owned by the shard and used only on its lane. It neither makes nor destroys objects.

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

  // Whether the store has to be asked for the entity's state first. `entity` may be null.
  bool is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const;
  // Asks for it; messages for the entity wait from now on. The entity is inserted where `entity` is null.
  Entity& await_state(Entity* entity, std::string_view id, std::uint64_t hash);
  // Prepares the state of an entity without an object for the generation on `side`, and gives the side that
  // can load it. Requires: there are two generations.
  Side adapt(const Turn& turn, Entity& entity, Side side);
  // Gives a new object the state that its entity had when it left memory. The result is the version of a
  // state that the object cannot read.
  std::optional<std::uint32_t> load(Entity& entity);

  // Keeps the state of an entity that leaves memory. Requires: there is an object in the slot.
  void retain(Turn& turn, Entity& entity);
  // Keeps the state that an earlier turn of this batch has staged for the entity. False where there is none.
  bool retain_staged(const Entity& entity);

  // Appends a snapshot of the entity's object to the log, and gives its bytes: 0 where it has no object, or
  // nothing in the log.
  std::size_t append_active(const Entity& entity);
  void append(const journal::StoredState& state);
  // Appends an inactive state in a form that the generation which stays has loaded; else adds it to `stuck`.
  // Requires: the rollout is final, the ledger has no other state of the entity, and it tracks puts.
  void append_checked(const Turn& turn, const journal::SharedState& state, StuckEntities& stuck);
  // Appends the state of an entity that gets an object while a checkpoint is written, which may have passed
  // its block already. Requires: the turn has done nothing yet.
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
