#pragma once
// EntitySnapshots serializes the objects of durable entities, for passivation and for checkpoints in the log,
// and loads serialized states into new objects. It neither constructs nor destroys objects.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "host/engine/entities/failures/unrecovered_entities.hpp"
#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/replacement/entity_switch.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

class EntitySnapshots {
 public:
  EntitySnapshots(const ShardContext& context, ShardEntities& entities, InactiveStates& states,
                  UnrecoveredEntities& unrecovered, EntitySwitch& switches)
      : context_(context),
        entities_(entities),
        states_(states),
        unrecovered_(unrecovered),
        switches_(switches) {}

  // Whether the entity's state has to be read from the state store (the local RocksDB cache) before the
  // entity can run. `entity` may be null, and the read may then find nothing.
  bool is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const;
  // Requests the state from the store, and queues the entity's messages meanwhile. Inserts the entity if
  // `entity` is null.
  Entity& await_state(Entity* entity, std::string_view id, std::uint64_t hash);
  // Returns the state of an entity that has not loaded it yet, or null if the log has none.
  journal::SharedState state_at_hand(const Entity& entity) const;
  // Prepares the state of an entity that has no object yet for the generation (loaded module version) that
  // `side` selects. Returns the side of a generation that can load the state. Requires: there are two
  // generations.
  Side adapt(const Turn& turn, Entity& entity, Side side);
  // Loads the state that the entity had when it left memory into the entity's new object. Returns nullopt on
  // success, or the state's format version if the object cannot read the state.
  std::optional<std::uint32_t> load(Entity& entity);

  // Whether the current turn may have made the entity's state differ from the recorded one.
  bool is_changed(const Turn& turn, const Entity& entity);
  // Saves the state of an entity that is leaving memory. Requires: the entity has an object.
  void retain(Turn& turn, Entity& entity);
  // Called before each call of a handler, unless `load` has just left a copy of the state. Copies the state
  // if that is affordable, or if the input may turn out to be late.
  void copy_before(const Turn& turn, Entity& entity) {
    drop_copy();
    if (turn.is_behind() && turn.abi()->phase != SHOAL_PHASE_ALARM) return copy(entity);
    if (copy_.is_affordable(turn.steady_now_ns(), ShardEntities::durable(entity).state_bytes))
      copy_if_useful(entity);
  }
  void drop_copy() { copy_.version.reset(); }
  // Makes up for a missing copy after a failed turn, if the object still has the recorded state.
  void copy_if_unchanged(Entity& entity);
  // Keeps the state from before the current turn as the entity's passivated state. Returns false if that
  // state has to be read from the log. Requires: the entity's object is destroyed.
  bool revert(Entity& entity);
  // Deletes the passivated state of an entity whose erasure is in the current batch.
  void erase(std::string_view id, std::uint64_t hash);

  // Writes a snapshot of the entity's object to the target, and returns the size of the state. Returns 0 if
  // the entity has no object, or has never written to the log.
  enum class Target : std::uint8_t { log, log_and_store, store };
  std::size_t append_active(Entity& entity, Target target);
  void append(const journal::StoredState& state);
  // Appends a passivated entity's state, during a module replacement, in a form that the remaining generation
  // can load. If that is not possible, adds the entity to `stuck`.
  // Requires: Generations::is_final(); StoredStates is tracking puts and has no other state for the entity.
  void append_checked(const Turn& turn, const journal::SharedState& state, StuckEntities& stuck);
  // Appends the state of an entity that is activated during a checkpoint. The checkpoint iterates over the
  // table of active entities, and would miss the entity if it has already passed the entity's position.
  // Requires: `turn` has done nothing yet.
  void append_again(Turn& turn, const Entity& entity);

 private:
  bool save(const Entity& entity);
  void copy(const Entity& entity);
  void copy_if_useful(Entity& entity);
  std::size_t reload_bytes() const;
  journal::StoredState saved(const Entity& entity) const;
  void store(Entity& entity, journal::StoredState state, std::uint64_t needs);
  void append(const journal::StoredState& state, std::uint64_t hash);

  const ShardContext& context_;
  ShardEntities& entities_;
  InactiveStates& states_;
  UnrecoveredEntities& unrecovered_;
  EntitySwitch& switches_;
  std::vector<std::uint8_t> snapshot_;  // a buffer that is reused for each snapshot
  StateCopy& copy_ = context_.memory->state_copy;
};

}  // namespace shoal::engine
