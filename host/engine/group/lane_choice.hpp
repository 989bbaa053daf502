#pragma once
// LaneChoice assigns each shard of a host to the least loaded lane. To spread the shards of one type, each
// such shard on a lane adds a small constant to that lane's load. Ties go to the lane with the fewest shards
// of all types. A new shard is assumed to have an average load. The choice is stored in the type's Placement,
// which maps entity ids to shards, and shards to lanes.
//
// The class is thread-safe. Each `placement` must outlive this object, or be passed to `forget`.

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include "host/engine/counters/counters.hpp"
#include "host/engine/turns/placement.hpp"

namespace shoal::engine {

class LaneChoice {
 public:
  explicit LaneChoice(std::uint32_t lane_count) : of_all_(lane_count) {}

  // Returns the lane for a shard that is opening. In a cluster, `decision` is the number of the coordinator's
  // assignment of the shard to this host.
  LaneIndex take(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision = std::nullopt);
  // Called when the shard closes. Requires: `take` was called for the shard.
  void release(const Placement& placement, ShardId shard);

  // Like `take`, but a shard that has had a lane stays there. Requires: no cluster allocates the shard.
  void take_again(Placement& placement, ShardId shard);
  // Called before a placement is destroyed.
  void forget(const Placement& placement);

  // Returns the lane for a shard that is read ahead. The shard opens on that lane if it can, until
  // `release_reader`. Readers do not count as load.
  LaneIndex take_reader(const Placement& placement, ShardId shard);
  void release_reader(const Placement& placement, ShardId shard);

  // --- In a cluster
  // Called with the decision that assigns the shard to this host, or with nullopt if the shard is not
  // assigned here.
  void follow(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision);
  // Called when another host sends a message for the shard to this host. Assigns a lane if the shard has
  // none.
  void expect(Placement& placement, ShardId shard, DecisionStamp decision);
  // Updates the loads with the shards' work since the last call, which was `elapsed_ms` ago.
  void weigh(const Placement& placement, const ShardLoads& loads, std::int64_t elapsed_ms);

 private:
  enum class Presence : std::uint8_t { away, expected, open };
  struct Entry {
    Presence presence = Presence::away;
    LaneIndex lane;
    std::int64_t work_us = 0;      // the shard's recent work per second
    std::uint64_t weighed_ns = 0;  // the shard's work counter at the last `weigh`
    std::optional<LaneIndex> reader;
  };
  // Totals over the shards that are open or expected on this host.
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
  std::vector<Sum> of_all_;  // the totals over all types, indexed by lane
  std::map<const Placement*, Type> types_;
};

}  // namespace shoal::engine
