#pragma once
// LightCheckpoint brings the state store up to a position in the shard's log, so that recoveries and reloads
// can start there. It writes the small tables to the log, and the active entities and the changed rows only
// to the store. A standby does the second half for the light checkpoints that it replays.
// ../../shard_log/checkpoints.md has the rules.
//
// An instance is owned by the shard and used only on the shard's lane. No function may be called during a
// batch of turns.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "host/engine/entities/durability/recovery.hpp"

namespace shoal::engine {

class LightCheckpoint {
 public:
  // These objects must outlive this one.
  struct Needs {
    const ShardContext& context;
    const ShardEntities& entities;
    InactiveStates& states;
    const UnrecoveredEntities& unrecovered;
    const EntityReloads& reloads;
    EntitySnapshots& snapshots;
    const Recovery& recovery;
  };

  explicit LightCheckpoint(const Needs& needs) : needs_(needs) {}

  // A restart scans a log that the lane's shards share from their earliest light checkpoint. If one of them
  // is mostly stored, all of them therefore write one whenever that log has grown by `interval_bytes`.
  struct SharedLog {
    std::uint64_t retained_bytes = 0;  // see LaneLog::retained_bytes
    std::uint64_t interval_bytes = 0;
  };
  struct Tick {
    std::uint64_t number = 0;                     // among the lane's ticks, some of which a shard skips
    std::uint64_t memory_bytes = 0;               // of the shard
    std::optional<std::size_t> fixed_interval{};  // LaneOptions::light_checkpoint_bytes
    std::optional<SharedLog> shared_log{};
  };

  bool is_mostly_stored() const;
  // How much the log has grown while the last one was appended.
  std::size_t last_bytes() const { return last_bytes_; }
  // Begins one if it is due. Requires: the shard is open.
  void tick(const Tick& tick);
  // Called for each log record of a read-ahead. `bookmark` is at or before it.
  void replay(const journal::Record& record, const std::string& bookmark);
  bool is_under_way() const { return pass_ || (replayed_ && has_base_); }
  // Takes the next step. Returns false if it has to wait. Requires: the store is open.
  bool step();
  void clear();

 private:
  struct Pass {
    journal::ResumePoint point;
    journal::Sequence end{};                 // 0 until the checkpoint's last record is in the log
    std::uint32_t block = 0;                 // the EntityTable block number of the next entity to write
    std::optional<std::uint64_t> reloads{};  // as in EntityCheckpoint
    std::uint64_t puts = 0;                  // StoredStates::puts after the last step
    std::size_t log_bytes =
        0;  // the size of the log at the start; later, that with which the steps keep pace
  };

  bool is_possible() const;
  bool is_due(const Tick& tick);
  void begin(Pass pass);
  bool write_entities();

  Needs needs_;
  std::optional<Pass> pass_;
  std::uint64_t tested_tick_ = 0;  // the last test for idleness
  std::size_t last_bytes_ = 0;
  std::size_t earlier_log_bytes_ = 0;  // at that test
  std::uint64_t retained_bytes_ = 0;   // of the shared log, when the last light checkpoint began
  // The following members belong to a read-ahead.
  std::optional<journal::ResumePoint> begun_;
  std::optional<Pass> replayed_;  // the latest complete one, which waits for its pass
  bool has_replayed_ = false;
  bool has_base_ = false;  // the replay has passed a state of every entity
};

}  // namespace shoal::engine
