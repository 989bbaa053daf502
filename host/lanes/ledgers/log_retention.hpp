#pragma once
// LogRetention: chooses the shard that must write a checkpoint so that old parts of the lane's log can be
// deleted, even if that shard has written nothing. Pure.
//
// The shards of a lane share its log files, and a file is deleted only when no shard needs it. A quiet shard
// therefore pins what the others write, and never reaches its own checkpoint threshold. The log may retain a
// multiple of the size of all checkpoints, with a minimum for each shard:
//
//   retained_limit_bytes = 4 × sum over the shards of max(bytes of its last checkpoint, checkpoint_bytes / 4)
//
// While that much is written, each shard writes at most one such checkpoint. These checkpoints are thus at
// most a quarter of all writes, however large an idle shard is.

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace shoal::lanes {

inline constexpr std::uint64_t log_parts_a_checkpoint = 4;

class LogRetention {
 public:
  // `checkpoint_bytes`: a shard writes a checkpoint after this many bytes of its own records in any case.
  explicit LogRetention(std::size_t checkpoint_bytes)
      : share_bytes_min_(checkpoint_bytes / log_parts_a_checkpoint) {}

  // Adds a shard that pins `retained_bytes` of the log, and whose last checkpoint had `took_bytes`. Returns
  // true if it pins more than all shards added before; the last such shard is the next to write a checkpoint.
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

}  // namespace shoal::lanes
