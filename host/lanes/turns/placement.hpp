#pragma once
// Placement: which shard of a type an id belongs to, and which lane has that shard.
//
// Shards follow the partitions that producers choose for their keys, and there are several ways to choose.
// While more than one way fits what is known, the first of them says where a new id goes, and each id that
// has its shard rules out the ways that would have it elsewhere. So whatever was placed stays at home.
//
// One of each type, shared by all lanes and every other thread. Nobody locks or waits.

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "shoal/abi/base.h"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// The partition of a key, given the number of partitions.
using PartitionOf = std::uint32_t (*)(shoal_bytes key, std::uint32_t partition_count);

class Placement {
 public:
  static constexpr std::size_t ways_max = 3;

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
  LaneIndex lane_of(ShardId shard) const {
    return LaneIndex{lanes_[shard.value].load(std::memory_order_relaxed) & ~lane_is_set};
  }
  bool has_lane(ShardId shard) const { return lanes_[shard.value].load(std::memory_order_relaxed) != 0; }
  void set_lane(ShardId shard, LaneIndex lane) {
    lanes_[shard.value].store(lane.value | lane_is_set, std::memory_order_relaxed);
  }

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
  static constexpr std::uint32_t lane_is_set = 1U << 31U;

  // std::has_single_bit is a call into libgcc where the build may not count on the instruction.
  static bool is_one_way(std::uint32_t left) { return (left & (left - 1)) == 0; }
  ShardId home(std::uint32_t left, shoal_bytes id) const {
    return ShardId{ways_[static_cast<std::size_t>(std::countr_zero(left))](id, shard_count_)};
  }
  bool settle(shoal_bytes id, ShardId shard);

  const std::uint32_t shard_count_;
  std::vector<std::atomic<std::uint32_t>> lanes_;  // by shard
  std::array<PartitionOf, ways_max> ways_{};
  std::atomic<std::uint32_t> left_;  // a bit of each way that fits all that was placed; never 0
};

}  // namespace shoal::lanes
