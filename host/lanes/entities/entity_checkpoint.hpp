#pragma once
// EntityCheckpoint: the entities' part of a checkpoint. It appends a snapshot of each entity to the log, in
// slices. It writes the active entities first and the inactive ones afterwards, so that it does not miss an
// entity that is passivated meanwhile.
//
// Owned by the shard and used only on its lane.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/lanes/entities/entity_reloads.hpp"
#include "host/lanes/entities/entity_snapshots.hpp"
#include "host/lanes/entities/inactive_states.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/unrecovered_entities.hpp"

namespace shoal::lanes {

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

  // Validates the inactive states in the checkpoint that completes a module replacement.
  struct Check {
    const Turn& turn;
    StuckEntities& stuck;
  };

  // Writes about `bytes` of the checkpoint, and starts one if it is due. Returns false if there is nothing to
  // do, or it has to wait. Requires: nothing is staged.
  bool write(std::size_t bytes, const Check* check = nullptr);
  // Makes a checkpoint in progress visit all entities again.
  void start_over();
  // Takes the next states from the scan of the store.
  void states_walked(const journal::StatesWalked& outcome);

 private:
  enum class Step : std::uint8_t {
    active,    // active entities are appended
    settling,  // states are being written to the store
    walking,   // the store has been asked for a chunk
    walked,    // the chunk has arrived
    appended,  // the last chunk is in the log
  };
  struct Progress {
    std::uint32_t block = 0;               // the next active entity to be written
    std::optional<std::uint64_t> reloads;  // reloads to wait for, whose entities had no state to write
    Step step = Step::active;
    std::vector<std::string> in_memory;  // without a store: the ids to be written
    std::uint64_t puts = 0;              // with a store: the puts to write before the scan
    std::size_t in_store_min = 0;        // the states that the scan has to find
    std::size_t walked = 0;
    std::vector<journal::ReadState> chunk;  // from the scan, to be written
    bool is_last_chunk = false;
    bool starts_over = false;  // after the scan has ended
  };

  void append_entities(std::size_t bytes, const Check* check);
  bool append_inactive(std::size_t bytes, const Check* check);
  void append_chunk(const Check* check);
  void append_state(const journal::SharedState& state, const Check* check);

  const ShardContext& context_;
  const ShardEntities& entities_;
  InactiveStates& states_;
  const UnrecoveredEntities& unrecovered_;
  const EntityReloads& reloads_;
  EntitySnapshots& snapshots_;
  Progress progress_;
};

}  // namespace shoal::lanes
