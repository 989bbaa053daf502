#pragma once
// ShardRollout applies a rollout to one shard, in small steps. A rollout replaces one generation (loaded
// version) of a module with another. It assigns a percentage of the entity ids, the share, to the new
// generation, and the rest to the old one. README.md describes the rules. The values of Step are:
//
//   1. `begin`: prepare a pass over the shard's entities.
//   2. `entities`: switch each entity to the generation that its id is assigned to. If some entities are
//      busy, repeat the pass after a pause.
//   3. `earlier_checkpoint`: finish any checkpoint (a full copy of the shard's state) that is under way.
//   4. `checkpoint`: write a new checkpoint.
//   5. `commit`: wait until that checkpoint is committed.
//   6. `idle`: wait until the rollout changes, or until an entity on the wrong generation needs another pass.
//
// Steps 3 to 5 run only if the shard is durable and the share is 0 or 100.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstdint>

#include "host/engine/entities/durability/entity_checkpoint.hpp"
#include "host/engine/entities/durability/recovery.hpp"
#include "host/engine/entities/entity_life.hpp"

namespace shoal::engine {

class ShardRollout {
 public:
  enum class Outcome : std::uint8_t {
    worked,
    waits,  // it waits for the log, the state store or a pool thread, each of which wakes the lane
    idles   // there is nothing to do, at least until the lane's next periodic tick
  };
  // In class Shard, all of these objects are declared before the ShardRollout.
  struct Needs {
    const ShardContext& context;
    ShardEntities& entities;
    const WaitingTurns& waiting;
    const UnrecoveredEntities& unrecovered;
    const EntityReloads& reloads;
    EntitySwitch& switches;
    EntityLife& life;
    Recovery& recovery;
    EntityCheckpoint& checkpoint;
  };

  explicit ShardRollout(const Needs& needs) : needs_(needs) {}

  // Called when the rollout has changed, or the shard has lost its entities.
  void restart();
  // Does some tens of microseconds of work. Requires: Generations::is_switching(); the shard accepts
  // messages; the lane has prepared `turn` for a batch; and nothing is buffered for the shard's next log
  // record.
  Outcome step(Turn& turn);

  // Whether this object is writing the shard's checkpoint. The lane's periodic checkpointing then skips the
  // shard.
  bool writes_checkpoint() const { return step_ == Step::earlier_checkpoint || step_ == Step::checkpoint; }
  CrashGuard::Progress reached() const {
    if (!is_settled_) return CrashGuard::Progress::switching;
    return stuck_active_.count + stuck_stored_.count > 0 ? CrashGuard::Progress::stuck
                                                         : CrashGuard::Progress::finished;
  }
  // Adds the shard's progress to the progress of its type. Requires: Generations::is_switching().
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
  // These members track the pass over the entities.
  std::uint32_t next_block_ = 0;
  bool has_busy_ = false;  // some entity could not be switched yet
  StuckEntities stuck_in_pass_;
  std::uint32_t queued_ = 0;    // switches submitted since the blocking pool's queue was last empty
  std::int64_t resume_ns_ = 0;  // when a paused pass resumes, or the next pass starts
  // These members track the checkpoint.
  std::uint64_t checkpoint_end_ = 0;
  // When a handler fails, the entity's state is reloaded from the shard's log. Reloads are numbered, and this
  // is the number of the last one requested when the checkpoint was committed. The step `commit` waits for
  // that reload to finish, because it may still replay log records from before the checkpoint.
  std::uint64_t reloads_ = 0;
  // These members hold the result so far.
  bool is_settled_ = false;  // the step `idle` has been reached since the last `restart`
  StuckEntities stuck_active_;
  StuckEntities stuck_stored_;
};

}  // namespace shoal::engine
