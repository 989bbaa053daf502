#pragma once
// EntityCheckpoint: the entities' side of a checkpoint: appends the state of each to the log once more, in
// slices. Active entities come first and inactive ones after them, so that an entity which leaves memory
// meanwhile is not missed.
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

  // What checks the inactive states of the checkpoint that ends a replacement.
  struct Check {
    const Turn& turn;
    StuckEntities& stuck;
  };

  // Goes on with the checkpoint, or begins one where it is time, for about so many bytes. False where it has
  // nothing to do, or has to wait. Requires: nothing is staged.
  bool write(std::size_t bytes, const Check* check = nullptr);
  // A checkpoint that is under way visits all entities again.
  void start_over();
  // The store has given the next states of its walk.
  void states_walked(const journal::StatesWalked& outcome);

 private:
  enum class Step : std::uint8_t {
    active,    // active entities are appended
    settling,  // states are on their way to the store
    walking,   // the store has been asked for a chunk
    walked,    // the chunk has come
    appended,  // the last chunk is in the log
  };
  struct Progress {
    std::uint32_t block = 0;               // the next active entity to be written
    std::optional<std::uint64_t> reloads;  // readings to wait for: their entities had no state to write
    Step step = Step::active;
    std::vector<std::string> in_memory;  // without a store: those to be written
    std::uint64_t puts = 0;              // with one: what has to be on its way before the walk
    std::size_t in_store_min = 0;        // entities that the walk has to find
    std::size_t walked = 0;
    std::vector<journal::ReadState> chunk;  // of the walk, to be written
    bool is_last_chunk = false;
    bool starts_over = false;  // once the walk has ended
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
