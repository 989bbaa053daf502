#pragma once
// Placement maps an entity id to its shard, and a shard to its lane.
//
// An id must map to the same partition that the topic's producers choose, but producers may use any of
// several partitioners (called "ways" here). While more than one partitioner is consistent with the ids seen
// so far, the first of these places new ids. Each placed id rules out the partitioners that would put the id
// elsewhere. An id therefore never changes its shard.
//
// In a cluster, a shard may leave this host and later return on another lane. The lane is therefore stored
// per decision (the coordinator's numbered assignment of the shard), and never changes for a decision. A
// sender's flush marker thus reaches the lane that holds the sender's earlier messages.
//
// There is one Placement per entity type, shared by all threads. Only a look-up for a decision other than the
// newest takes a lock.

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/turns/id_format.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/bytes.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// The partition of a key, given the number of partitions.
using PartitionOf = std::uint32_t (*)(shoal_bytes key, std::uint32_t partition_count);

class Placement {
 public:
  static constexpr std::size_t ways_max = 3;
  // The number of former lanes that are remembered per shard. Older decisions map to the oldest remembered
  // lane.
  static constexpr std::size_t former_lanes_max = 16;

  // Requires: `ways` has between one and `ways_max` partitioners, the preferred one first.
  Placement(std::uint32_t shard_count, std::span<const PartitionOf> ways, IdFormat ids = {});
  Placement(std::uint32_t shard_count, PartitionOf only) : Placement(shard_count, std::span(&only, 1)) {}
  // Creates the placement for the text of a detail::ShardFunction. Fails with `unavailable` if its
  // partitioner is unknown, which a cluster member with a later Shoal version may use.
  static Result<std::shared_ptr<Placement>> of(std::uint32_t shard_count, std::string_view shard_function);

  std::uint32_t shard_count() const { return shard_count_; }
  // Returns the shard that consumes a partition, which is the shard with the same number. Partitions that
  // were added to the topic later wrap around, and their keys rarely belong to the resulting shard.
  ShardId shard_of(Partition partition) const {
    return ShardId{static_cast<std::uint32_t>(partition.value) % shard_count_};
  }

  // Returns the lane that has, or is about to have, the shard. The result is lane 0 until a lane is assigned.
  // The caller assigns a lane before it opens the shard.
  LaneIndex lane_of(ShardId shard) const { return LaneIndex{stay_of(shard).lane}; }
  bool has_lane(ShardId shard) const { return stay_of(shard).has_lane != 0; }
  // Assigns the shard's lane on a host without a cluster.
  void set_lane(ShardId shard, LaneIndex lane) { set_stay(shard, 0, lane); }

  // Returns the lane for messages that were routed by that decision. Later calls for the same decision return
  // the same lane.
  LaneIndex lane_by(ShardId shard, DecisionStamp decision) {
    const Stay stay = stay_of(shard);
    return stay.newest == decision ? LaneIndex{stay.lane} : look_up_lane(shard, decision);
  }
  // Assigns the lane for this and later decisions. Has no effect if this or a newer decision already has a
  // lane.
  // Requires: the shard is not open.
  void give_lane(ShardId shard, DecisionStamp decision, LaneIndex lane);
  // Makes this decision's lane apply to all newer decisions too, because a coordinator may revert a move.
  void return_to(ShardId shard, DecisionStamp decision);

  // Whether only one partitioner is left.
  bool is_settled() const { return is_one_way(left_.load(std::memory_order_relaxed)); }

  // Whether both placements currently use the same shard count and partitioner.
  bool partitions_like(const Placement& other) const {
    return shard_count_ == other.shard_count_ && way() == other.way();
  }

  // Whether an entity of the type can have this id. The shard of any other id is meaningless.
  bool accepts(std::string_view id) const { return ids_.accepts(id, shard_count_); }
  // The error for an id that is not accepted.
  Error refusal(std::string_view type) const { return ids_.refusal(type, shard_count_); }
  // Returns the part of the id that determines its shard.
  shoal_bytes key_of(shoal_bytes id) const { return to_bytes(ids_.key_of(to_view(id))); }
  // Returns the shard in which the id would be placed now.
  ShardId home(shoal_bytes id) const { return home(left_.load(std::memory_order_relaxed), id); }
  // Places the id permanently, and returns its shard.
  ShardId place(shoal_bytes id) {
    for (;;) {
      const std::uint32_t left = left_.load(std::memory_order_relaxed);
      const ShardId shard = home(left, id);
      if (is_one_way(left) || settle(id, shard)) return shard;
    }
  }
  // Whether the id may belong to that shard. If so, the id is placed in that shard permanently.
  bool admits(shoal_bytes id, ShardId shard) {
    if (!accepts(to_view(id))) return false;
    const std::uint32_t left = left_.load(std::memory_order_relaxed);
    return is_one_way(left) ? home(left, id) == shard : settle(id, shard);
  }

 private:
  struct Stay {
    DecisionStamp newest;  // the newest decision with a lane
    std::uint16_t lane;
    std::uint16_t has_lane;
  };
  struct FormerLane {
    LaneIndex lane;
    DecisionStamp until;  // the first decision that has a different lane
  };

  Stay stay_of(ShardId shard) const {
    return std::bit_cast<Stay>(stays_[shard.value].load(std::memory_order_relaxed));
  }
  void set_stay(ShardId shard, DecisionStamp newest, LaneIndex lane) {
    const Stay stay{newest, static_cast<std::uint16_t>(lane.value), 1};
    stays_[shard.value].store(std::bit_cast<std::uint64_t>(stay), std::memory_order_relaxed);
  }
  LaneIndex look_up_lane(ShardId shard, DecisionStamp decision);

  // This avoids std::has_single_bit, which calls into libgcc unless the build may assume a popcount
  // instruction.
  static bool is_one_way(std::uint32_t left) { return (left & (left - 1)) == 0; }
  ShardId home(std::uint32_t left, shoal_bytes id) const {
    return ShardId{ways_[static_cast<std::size_t>(std::countr_zero(left))](key_of(id), shard_count_)};
  }
  PartitionOf way() const {
    return ways_[static_cast<std::size_t>(std::countr_zero(left_.load(std::memory_order_relaxed)))];
  }
  bool settle(shoal_bytes id, ShardId shard);

  const std::uint32_t shard_count_;
  const IdFormat ids_;
  std::vector<std::atomic<std::uint64_t>> stays_;  // a packed Stay for each shard
  std::array<PartitionOf, ways_max> ways_{};
  std::atomic<std::uint32_t> left_;  // one bit per remaining partitioner; never 0
  std::mutex mutex_;                 // guards `former_lanes_`, and changes to `stays_` in a cluster
  std::map<ShardId, std::vector<FormerLane>> former_lanes_;  // each shard's former lanes, oldest first
};

// Like Placement::accepts, for an id whose length has not been checked.
inline bool is_entity_id(std::string_view id, const Placement& placement) {
  return !id.empty() && id.size() <= SHOAL_ENTITY_ID_BYTES_MAX && placement.accepts(id);
}

}  // namespace shoal::engine
