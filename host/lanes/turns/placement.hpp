#pragma once
// Placement: which shard of a type an id belongs to, and which lane has that shard.
//
// Shards follow the partitions that producers choose for their keys, and there are several ways to choose.
// While more than one way fits what is known, the first of them says where a new id goes, and each id that
// has its shard rules out the ways that would have it elsewhere. So whatever was placed stays at home.
//
// In a cluster a shard may come back to another lane. Each decision keeps the lane that it had first, so that
// a marker finds the lane that has the messages before it.
//
// One of each type, shared by all lanes and every other thread. Only who asks for the lane of another
// decision than the newest takes a lock.

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// The partition of a key, given the number of partitions.
using PartitionOf = std::uint32_t (*)(shoal_bytes key, std::uint32_t partition_count);

class Placement {
 public:
  static constexpr std::size_t ways_max = 3;
  // Of one shard. Decisions from before these have the oldest lane that is kept.
  static constexpr std::size_t former_lanes_max = 16;

  // Requires: one to `ways_max` ways, the preferred one first.
  Placement(std::uint32_t shard_count, std::span<const PartitionOf> ways);
  Placement(std::uint32_t shard_count, PartitionOf only) : Placement(shard_count, std::span(&only, 1)) {}

  std::uint32_t shard_count() const { return shard_count_; }
  // The shard that takes the records of a partition: that of the same number. Partitions that were added to a
  // topic later are taken by others; what they hold is seldom at home there.
  ShardId shard_of(Partition partition) const {
    return ShardId{static_cast<std::uint32_t>(partition.value) % shard_count_};
  }

  // The lane that has the shard, or is about to: that takes its messages and reads its partitions. The first
  // one of the host, where nobody has said another. Who opens a shard says it before.
  LaneIndex lane_of(ShardId shard) const { return LaneIndex{stay_of(shard).lane}; }
  bool has_lane(ShardId shard) const { return stay_of(shard).has_lane != 0; }
  // Without a cluster.
  void set_lane(ShardId shard, LaneIndex lane) { set_stay(shard, 0, lane); }

  // The lane for what was routed by that decision. It stays that decision's lane.
  LaneIndex lane_by(ShardId shard, DecisionStamp decision) {
    const Stay stay = stay_of(shard);
    return stay.newest == decision ? LaneIndex{stay.lane} : look_up_lane(shard, decision);
  }
  // The shard has that lane from this decision on. Nothing changes where the decision, or a newer one, has a
  // lane already. Requires: the shard is not open.
  void give_lane(ShardId shard, DecisionStamp decision, LaneIndex lane);
  // The shard has the lane of this decision, also by all newer ones: a coordinator may take a move back.
  void return_to(ShardId shard, DecisionStamp decision);

  // Only one way is left.
  bool is_settled() const { return is_one_way(left_.load(std::memory_order_relaxed)); }

  // Where the id would be placed now.
  ShardId home(shoal_bytes id) const { return home(left_.load(std::memory_order_relaxed), id); }
  // Where the id belongs, from now on.
  ShardId place(shoal_bytes id) {
    for (;;) {
      const std::uint32_t left = left_.load(std::memory_order_relaxed);
      const ShardId shard = home(left, id);
      if (is_one_way(left) || settle(id, shard)) return shard;
    }
  }
  // Whether the id may be in that shard; then it belongs there from now on.
  bool admits(shoal_bytes id, ShardId shard) {
    const std::uint32_t left = left_.load(std::memory_order_relaxed);
    return is_one_way(left) ? home(left, id) == shard : settle(id, shard);
  }

 private:
  struct Stay {
    DecisionStamp newest;  // that has a lane
    std::uint16_t lane;
    std::uint16_t has_lane;
  };
  struct FormerLane {
    LaneIndex lane;
    DecisionStamp until;  // the first decision that has another one
  };

  Stay stay_of(ShardId shard) const {
    return std::bit_cast<Stay>(stays_[shard.value].load(std::memory_order_relaxed));
  }
  void set_stay(ShardId shard, DecisionStamp newest, LaneIndex lane) {
    const Stay stay{newest, static_cast<std::uint16_t>(lane.value), 1};
    stays_[shard.value].store(std::bit_cast<std::uint64_t>(stay), std::memory_order_relaxed);
  }
  LaneIndex look_up_lane(ShardId shard, DecisionStamp decision);

  // std::has_single_bit is a call into libgcc where the build may not count on the instruction.
  static bool is_one_way(std::uint32_t left) { return (left & (left - 1)) == 0; }
  ShardId home(std::uint32_t left, shoal_bytes id) const {
    return ShardId{ways_[static_cast<std::size_t>(std::countr_zero(left))](id, shard_count_)};
  }
  bool settle(shoal_bytes id, ShardId shard);

  const std::uint32_t shard_count_;
  std::vector<std::atomic<std::uint64_t>> stays_;  // by shard
  std::array<PartitionOf, ways_max> ways_{};
  std::atomic<std::uint32_t> left_;  // a bit of each way that fits all that was placed; never 0
  std::mutex mutex_;                 // of what follows, and of changes of a stay in a cluster
  std::map<ShardId, std::vector<FormerLane>> former_lanes_;  // the oldest first
};

}  // namespace shoal::lanes
