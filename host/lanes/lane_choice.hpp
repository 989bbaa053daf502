#pragma once
// LaneChoice: gives each shard of a host its lane: the one with the fewest shards of the type, and of those
// the one with the fewest of all. It says so in the type's Placement. Any thread; it has a lock.

#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "host/lanes/turns/placement.hpp"

namespace shoal::lanes {

class LaneChoice {
 public:
  // In a cluster a shard keeps its first lane, since messages and markers for it may still be on their way.
  enum class Keeps : std::uint8_t { while_open, always };

  LaneChoice(std::uint32_t lane_count, Keeps keeps) : keeps_(keeps), of_all_(lane_count) {}

  // The shard is on this host, or about to be. Gives its lane. `placement` outlives this.
  LaneIndex take(Placement& placement, ShardId shard);
  // The shard no longer counts for its lane. Requires: it was taken.
  void release(const Placement& placement, ShardId shard);

 private:
  struct Type {
    std::vector<std::uint32_t> by_lane;
    std::vector<bool> is_here;  // by shard
  };

  LaneIndex lightest(const Type& type) const;

  const Keeps keeps_;
  std::mutex mutex_;
  std::vector<std::uint32_t> of_all_;  // shards of all types, by lane
  std::map<const Placement*, Type> types_;
};

}  // namespace shoal::lanes
