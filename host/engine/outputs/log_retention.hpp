#pragma once
// LogRetention chooses a shard that must write a checkpoint (a full copy of its state) so that old log files
// can be deleted, even if that shard has written nothing new. The class does no I/O.
//
// The shards of a lane share the lane's log files, and a file is deleted only when no shard needs it. A shard
// normally writes a checkpoint after it has appended `checkpoint_bytes`. A quiet shard never gets there, and
// therefore pins (prevents the deletion of) everything that the other shards write. A checkpoint is forced
// when the log exceeds four times the total size of the shards' checkpoints, where a small checkpoint counts
// as a minimum size:
//
//   retained_limit_bytes = 4 × sum over the shards of max(bytes of its last checkpoint, checkpoint_bytes / 4)
//
// In the time that the log takes to grow by that limit, each shard writes at most one forced checkpoint.
// Forced checkpoints are thus at most a quarter of all writes, however large an idle shard is.

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace shoal::engine {

inline constexpr std::uint64_t log_parts_a_checkpoint = 4;

class LogRetention {
 public:
  // `checkpoint_bytes` is the regular threshold: a shard writes a checkpoint after appending this many bytes.
  explicit LogRetention(std::size_t checkpoint_bytes)
      : share_bytes_min_(checkpoint_bytes / log_parts_a_checkpoint) {}

  // Adds a shard that pins `retained_bytes` of the log, and whose last checkpoint had a size of `took_bytes`.
  // Returns true if this shard pins more than any shard added before. The last shard for which the result is
  // true is the next to write a checkpoint.
  bool add(std::uint64_t retained_bytes, std::uint64_t took_bytes) {
    retained_limit_bytes_ += log_parts_a_checkpoint * std::max(took_bytes, share_bytes_min_);
    if (retained_bytes <= retained_bytes_) return false;
    retained_bytes_ = retained_bytes;
    return true;
  }

  std::uint64_t retained_bytes() const { return retained_bytes_; }
  std::uint64_t retained_limit_bytes() const { return retained_limit_bytes_; }
  // Whether the log retains too much. The chosen shard stays the same until its checkpoint is committed, so
  // these checkpoints are written one at a time.
  bool wants_checkpoint() const { return retained_bytes_ > retained_limit_bytes_; }

 private:
  std::uint64_t share_bytes_min_;
  std::uint64_t retained_bytes_ = 0;
  std::uint64_t retained_limit_bytes_ = 0;
};

}  // namespace shoal::engine
