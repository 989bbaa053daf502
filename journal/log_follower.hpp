#pragma once
// LogFollower reads the logs of shards as they grow, without claiming them. Each LaneLog has one. It delivers
// only records that every later owner of the log will recover, with the same sequence numbers. No call
// blocks. [lane]
//
//   follow ─► the epochs ─► records and progress… ─► unfollow, or hand_over ─► LaneLog::claim
//                                  └─► a problem (the last result)
//
// A shard's records begin at `from` or at its last checkpoint, whichever is later, and have no gaps. Results
// wait in one bounded queue, so all reading pauses while the lane takes none.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "journal/chain.hpp"
#include "journal/ids.hpp"
#include "journal/read_from.hpp"

namespace shoal::journal {

struct Followed {
  LogShard shard;
  // The valid epochs. In a shard's first result, which has no records, they reach to the end of the log.
  // Later results have them if they have records, and then at least as far as those.
  std::vector<OwnedEpoch> epochs{};
  std::string records{};        // with verified checksums; iterate with take_record
  std::uint64_t lag_bytes = 0;  // estimates how much the log has after these records
  // If set, all records have now been delivered that the log had at this `refresh`.
  std::optional<std::int64_t> complete_at_ns{};
  // If not empty, the shard is no longer followed, for example because its owner has deleted records before
  // they were read.
  std::string problem{};
  // A bookmark at or before the first of `records`. It is empty unless they include a light_begin.
  std::string bookmark{};

  // The memory that the result takes in a queue.
  std::size_t bytes() const { return sizeof(Followed) + records.size() + bookmark.size(); }
};

class LogFollower {
 public:
  // Requires: the shard is neither followed nor claimed through this log.
  virtual void follow(const std::string& type, ShardId shard, ReadFrom from = {}) = 0;
  // Discards the shard's pending results. Does nothing if the shard is not followed.
  virtual void unfollow(LogShard shard) = 0;
  // Like `unfollow`, but the shard's next claim and its first read continue behind the records that have been
  // taken, instead of scanning the log again.
  virtual void hand_over(LogShard shard) = 0;
  // Looks for new records. Call it about every 100 ms. The log does not interpret the time.
  virtual void refresh(std::int64_t now_ns) = 0;
  // Returns the oldest result. New results may appear during LaneLog::poll, or after the log's wake function.
  virtual std::optional<Followed> take() = 0;

 protected:
  ~LogFollower() = default;
};

}  // namespace shoal::journal
