#pragma once
// StoreBacklog limits the entity states that wait to be written to the state store (a local RocksDB cache).
// There are two backlogs, each with its own limit. When that of the running shards is full, no entity handler
// starts. When that of the recovered states is full, log replay pauses. If the store cannot be written, a
// higher limit applies to their sum, so that processing continues as long as there is memory. Rows that
// wait for their eviction stop both handlers and replays (see WriteBack).
//
// Recovered states are not written while a replay is under way, unless they fill half of their backlog. The
// replay then has the CPU to itself, and the store gets only the last of an entity's many states in the log.
//
// One lane owns and uses the object.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

class StoreBacklog {
 public:
  explicit StoreBacklog(LaneContext& ctx) : ctx_(ctx) {}
  // Sets the limit that applies while the store cannot be written, and until the store has caught up.
  void set_unwritten_bytes_max(std::size_t bytes) { unwritten_bytes_max_ = bytes; }

  std::size_t bytes() const { return ctx_.shared_state.store_backlog + ctx_.shared_state.recovered_backlog; }
  bool is_full() const {
    return ctx_.shared_state.are_rows_full ||
           (ctx_.shared_state.store_backlog >= ctx_.options.store_backlog_bytes_max && bytes() >= bytes_max_);
  }
  bool holds_replay() const;
  // The number of writes that the store has finished.
  std::uint64_t writes() const { return writes_; }
  // Writes committed states to the store. This is called at least once per tick.
  void write();
  // Called when the store has finished the shard's writes up to `number`. Continues to write if more is due.
  void written(Shard& shard, std::uint64_t number);
  // Called when a recovery has replayed a chunk of log data. Returns the chunk to the log, or keeps it while
  // the backlog is full. The log limits its outstanding chunks, and so reads no further.
  void replayed(const journal::ReadChunk& chunk);
  // Returns the kept chunks to the log, unless the backlog is full.
  void release_chunks();

  // These two functions report that the store cannot be written, and that it can be written again.
  void store_stuck(const std::string& message);
  void store_goes_on();

 private:
  bool postpones(const Shard& shard) const;

  LaneContext& ctx_;
  std::size_t bytes_max_ = ctx_.options.store_backlog_bytes_max;
  std::size_t unwritten_bytes_max_ = 0;
  std::uint64_t writes_ = 0;
  std::int64_t postponed_until_ns_ = 0;
  std::vector<journal::ReadChunk> chunks_;
};

}  // namespace shoal::engine
