#pragma once
// EntityCheckpoint writes the entities of a checkpoint, which is a full copy of a shard's state in the
// shard's log. It appends a snapshot of each entity, a few at a time. Active entities are written before
// passivated entities, so that an entity that is passivated meanwhile is not missed.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/entities/durability/entity_reloads.hpp"
#include "host/engine/entities/durability/entity_snapshots.hpp"
#include "host/engine/entities/failures/unrecovered_entities.hpp"
#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

class EntityCheckpoint {
 public:
  EntityCheckpoint(const ShardContext& context, const ShardEntities& entities, InactiveStates& states,
                   const UnrecoveredEntities& unrecovered, const EntityReloads& reloads,
                   EntitySnapshots& snapshots)
      : context_(context),
        entities_(entities),
        states_(states),
        unrecovered_(unrecovered),
        reloads_(reloads),
        snapshots_(snapshots) {}

  // Passed to `write` for the checkpoint that completes a module replacement. That checkpoint verifies that
  // the remaining module version can load each passivated entity's state, and adds the failures to `stuck`.
  struct Check {
    const Turn& turn;
    StuckEntities& stuck;
  };

  // Writes about `bytes` of the checkpoint, and starts a checkpoint if one is due. Returns false if there is
  // nothing to do, or if the checkpoint has to wait. Requires: nothing is buffered for the shard's next log
  // record.
  bool write(std::size_t bytes, const Check* check = nullptr);
  // Makes a checkpoint in progress visit all entities again.
  void start_over();
  // Takes the next chunk of states from the scan of the state store (the local RocksDB cache).
  void states_walked(const journal::StatesWalked& outcome);

 private:
  enum class Step : std::uint8_t {
    active,    // active entities are being appended
    settling,  // pending states are being written to the state store
    walking,   // the next chunk of the scan has been requested from the store
    walked,    // the chunk has arrived
    appended,  // the last chunk is in the log
  };
  struct Progress {
    EntitySnapshots::Target target = EntitySnapshots::Target::log_and_store;  // for active entities
    std::uint32_t block = 0;  // the EntityTable block number of the next active entity to write
    // Entities in later blocks were activated during the checkpoint, so the log has their states already.
    std::uint32_t block_end = 0;
    // An entity that is being reloaded from the log after a failure has no state to write yet. The checkpoint
    // therefore waits until the shard's count of finished reloads has reached this value.
    std::optional<std::uint64_t> reloads;
    Step step = Step::active;
    std::vector<std::string> in_memory;  // without a store, the ids that remain to be written
    // The scan must see all states that were passivated before it. This is their count (StoredStates::puts),
    // and the scan waits until they have all been sent to the store.
    std::uint64_t puts = 0;
    std::size_t in_store_min = 0;  // the scan has to find at least this many states
    std::uint64_t erasures = 0;    // StoredStates::erasures when the scan began
    std::size_t walked = 0;
    std::vector<journal::ReadState> chunk;  // states from the scan that remain to be written
    bool is_last_chunk = false;
    bool starts_over = false;         // the checkpoint will start over when the scan has ended
    std::size_t state_count_max = 0;  // the highest `state_count` while the checkpoint was under way
  };

  void begin_pass(const Check* check);
  std::size_t state_count() const;
  std::size_t estimate_bytes() const;
  void append_entities(std::size_t bytes, const Check* check);
  bool append_inactive(std::size_t bytes, const Check* check);
  void append_chunk(const Check* check);
  bool is_reloading(const Entity* entity) const;
  void append_state(const journal::SharedState& state, const Check* check);

  const ShardContext& context_;
  const ShardEntities& entities_;
  InactiveStates& states_;
  const UnrecoveredEntities& unrecovered_;
  const EntityReloads& reloads_;
  EntitySnapshots& snapshots_;
  Progress progress_;
};

}  // namespace shoal::engine
