#pragma once
// ShardRollout: applies a type's rollout to one shard, in small steps. replacement.md has the rules.
//
//   entities ─► (share 0 or 100, durable) earlier checkpoint ─► checkpoint ─► commit ─► idle
//      ▲  └ some are busy: again after a pause                                          │
//      └───────────────── another rollout; an entity on the wrong generation ◄──────────┘
//
// Owned by the shard and used only on its lane.

#include <cstdint>

#include "host/lanes/entities/entity_checkpoint.hpp"
#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/recovery.hpp"

namespace shoal::lanes {

class ShardRollout {
 public:
  enum class Outcome : std::uint8_t {
    worked,
    waits,  // for the log, the store or a turn, each of which wakes the lane
    idles   // at least until the next tick
  };
  // All of these are declared before it in the shard.
  struct Needs {
    const ShardContext& context;
    ShardEntities& entities;
    const WaitingTurns& waiting;
    const UnrecoveredEntities& unrecovered;
    InactiveStates& states;
    const EntityReloads& reloads;
    EntitySwitch& switches;
    EntityLife& life;
    Recovery& recovery;
    EntityCheckpoint& checkpoint;
  };

  explicit ShardRollout(const Needs& needs) : needs_(needs) {}

  // Called when the rollout has changed, or the shard has lost its entities.
  void restart();
  // Does some tens of microseconds of work. Requires: the generations are switching; the shard takes
  // messages; turns have begun, and nothing is staged.
  Outcome step(Turn& turn);

  // Whether it is writing the shard's checkpoint, which the lane's tick then leaves alone.
  bool writes_checkpoint() const { return step_ == Step::earlier_checkpoint || step_ == Step::checkpoint; }
  // Adds the shard to its type's progress. Requires: the generations are switching.
  void report(RolloutProgress& progress) const;

 private:
  enum class Step : std::uint8_t { begin, entities, earlier_checkpoint, checkpoint, commit, idle };

  Outcome visit_entities(Turn& turn);
  void visit(Turn& turn, std::uint32_t block);
  void visit_on_thread(Entity& entity);
  Outcome end_pass(std::int64_t now_ns);
  Outcome write_checkpoint(const Turn& turn);
  Outcome become_idle(std::int64_t now_ns);
  void begin_pass();

  Needs needs_;
  Step step_ = Step::begin;
  // The pass over the entities.
  std::uint32_t next_block_ = 0;
  bool has_busy_ = false;  // one could not be switched yet
  StuckEntities stuck_in_pass_;
  std::uint32_t queued_ = 0;    // switches submitted since the pool's queue was last empty
  std::int64_t resume_ns_ = 0;  // when a paused pass resumes, or the next one starts
  // The checkpoint.
  std::uint64_t checkpoint_end_ = 0;
  std::uint64_t reloads_ = 0;  // reloads that may have read the log from before the checkpoint
  // The result so far.
  bool is_settled_ = false;  // it has become idle since the restart
  StuckEntities stuck_active_;
  StuckEntities stuck_stored_;
};

}  // namespace shoal::lanes
