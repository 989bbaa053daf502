#pragma once
// LaneChoice: assigns each shard of a host to the least loaded lane. Each shard of the same type adds a small
// constant to a lane's load, and ties go to the lane with the fewest shards of all types. A new shard is
// assumed to have an average load. The choice is stored in the type's Placement.
//
// Thread-safe. Each `placement` outlives this.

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

  // Returns the lane for a shard that opens, in a cluster under that decision.
  LaneIndex take(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision = std::nullopt);
  // Called when the shard closes. Requires: it was taken.
  void release(const Placement& placement, ShardId shard);

  // --- In a cluster
  // Called with the decision that assigns the shard to this host, or with nullopt if none does.
  void follow(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision);
  // Called when another host routes to this one as the shard's home. Assigns a lane if the shard has none.
  void expect(Placement& placement, ShardId shard, DecisionStamp decision);
  // Updates the loads with the shards' work since the last call, which was `elapsed_ms` ago.
  void weigh(const Placement& placement, const ShardLoads& loads, std::int64_t elapsed_ms);

 private:
  enum class Presence : std::uint8_t { away, expected, open };
  struct Entry {
    Presence presence = Presence::away;
    LaneIndex lane;
    std::int64_t work_us = 0;      // per second, recently
    std::uint64_t weighed_ns = 0;  // its counter at the last `weigh`
  };
  // Totals over the shards that are not away.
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
