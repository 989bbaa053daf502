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
  // Keeps, as the entity's passivated state, the state that was already serialized for the next log record.
  // Returns false if there is no such state.
  bool retain_staged(const Entity& entity);
  // Copies the state before a turn that is likely to be discarded, which then needs no read of the log.
  void copy(const Entity& entity);
  // Like `retain_staged`, for that copy.
  bool retain_copy(const Entity& entity);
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
  journal::StoredState saved(const Entity& entity) const;
  void store_saved(Entity& entity, std::uint64_t needs);
  void append(const journal::StoredState& state, std::uint64_t hash);

  const ShardContext& context_;
  ShardEntities& entities_;
  InactiveStates& states_;
  UnrecoveredEntities& unrecovered_;
  EntitySwitch& switches_;
  std::vector<std::uint8_t> snapshot_;  // a buffer that is reused for each snapshot
  std::vector<std::uint8_t> copy_;
  std::optional<std::uint32_t> copy_version_;  // nullopt if `copy_` is not valid
};

}  // namespace shoal::engine
