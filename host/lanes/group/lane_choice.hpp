#pragma once
// LaneChoice: gives each shard of a host its lane: the one with the least work. Each shard of the same type
// counts a little beside its work, and between equal lanes the one with the fewest shards of all types wins.
// A shard that has just come counts as an average one. It says its choice in the type's Placement.
//
// Any thread; it has a lock. Each `placement` outlives this.

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/turns/placement.hpp"

namespace shoal::lanes {

class LaneChoice {
 public:
  explicit LaneChoice(std::uint32_t lane_count) : of_all_(lane_count) {}

  // The shard opens, in a cluster by that decision. Gives its lane.
  LaneIndex take(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision = std::nullopt);
  // The shard closes. Requires: it was taken.
  void release(const Placement& placement, ShardId shard);

  // --- In a cluster
  // The table gives the shard to this host by that decision; none: it does not.
  void follow(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision);
  // Another host takes this one for the shard's home. A shard that has no lane yet gets one.
  void expect(Placement& placement, ShardId shard, DecisionStamp decision);
  // Takes in what the type's shards have worked since the last call, which was `elapsed_ms` ago.
  void weigh(const Placement& placement, const ShardLoads& loads, std::int64_t elapsed_ms);

 private:
  enum class Presence : std::uint8_t { away, expected, open };
  struct Entry {
    Presence presence = Presence::away;
    LaneIndex lane;
    std::int64_t work_us = 0;      // a second, of late
    std::uint64_t weighed_ns = 0;  // its counter at the last `weigh`
  };
  // Of shards that are not away.
  struct Sum {
    std::int64_t shards = 0;
    std::int64_t work_us = 0;
  };
  struct Type {
    std::vector<Sum> by_lane;
    std::vector<Entry> shards;
  };

  static std::int64_t mean_work_us(const std::vector<Sum>& by_lane);
  Type& type_of(const Placement& placement);
  LaneIndex lightest(const Type& type) const;
  void place(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision, Presence presence);
  void leave(Type& type, Entry& entry);
  void add(Type& type, LaneIndex lane, Sum more);

  std::mutex mutex_;
  std::vector<Sum> of_all_;  // of all types, by lane
  std::map<const Placement*, Type> types_;
};

}  // namespace shoal::lanes
