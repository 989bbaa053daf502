#pragma once
// StoreBacklog limits the entity states that wait to be written to the state store (a local RocksDB cache).
// At the limit, no entity handler starts and log replay pauses. If the store cannot be written, a separate
// limit applies, so that processing continues as long as there is memory.
//
// One lane (worker thread) owns and uses the object.

#include <cstddef>
#include <string>
#include <vector>

#include "host/lanes/context/lane_context.hpp"

namespace shoal::lanes {

class StoreBacklog {
 public:
  explicit StoreBacklog(LaneContext& ctx) : ctx_(ctx) {}
  // Sets the limit that applies while the store cannot be written, and until the store has caught up.
  void set_unwritten_bytes_max(std::size_t bytes) { unwritten_bytes_max_ = bytes; }

  bool is_full() const { return ctx_.shared_state.store_backlog >= bytes_max_; }
  // Writes the committed states to the store.
  void write();
  // Keeps a chunk of log data while the backlog is full. The log limits its outstanding chunks, and so reads
  // no further.
  void hold(const journal::ReadChunk& chunk);
  // Returns the kept chunks to the log, unless the backlog is full.
  void release_chunks();

  // These two functions report that the store cannot be written, and that it can be written again.
  void store_stuck(const std::string& message);
  void store_goes_on();

 private:
  LaneContext& ctx_;
  std::size_t bytes_max_ = ctx_.options.store_backlog_bytes_max;
  std::size_t unwritten_bytes_max_ = 0;
  std::vector<journal::ReadChunk> chunks_;
};

}  // namespace shoal::lanes
