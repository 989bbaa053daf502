#pragma once
// ShardSources: in a cluster, the partitions of this host's sources that feed each shard. They are read
// whenever the shard is on this host, and their start offsets are determined again for each stay.
//
// Pure. Owned by the LaneGroup, and used under its mutex. It holds one plan per partition and one handover
// per shard.

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/intake/handover.hpp"

namespace shoal::lanes {

class ShardSources {
 public:
  // Stores a plan whose partitions all feed this shard. Returns it as the lane needs it if the shard is here.
  SourcePlan add(TypeNumber type, ShardId shard, SourcePlan plan) {
    Feeds& feeds = shards_[{type, shard}];
    plan.follows_shards = true;
    return with_starts(feeds.plans.emplace_back(std::move(plan)), feeds.handover);
  }

  // Called when the shard arrives. Returns the plans for its lane. The handover also applies to later
  // sources.
  std::vector<SourcePlan> arrive(TypeNumber type, ShardId shard, std::string handover) {
    Feeds& feeds = shards_[{type, shard}];
    feeds.handover = std::move(handover);
    std::vector<SourcePlan> plans;
    plans.reserve(feeds.plans.size());
    for (const SourcePlan& plan : feeds.plans) plans.push_back(with_starts(plan, feeds.handover));
    return plans;
  }

  // Called when the shard has closed. Returns its handover, including entries for which this host had no
  // source.
  std::string depart(TypeNumber type, ShardId shard, std::span<const SourcePlan> ended) {
    return handover_of(ended, std::exchange(shards_[{type, shard}].handover, {}));
  }

 private:
  struct Feeds {
    std::vector<SourcePlan> plans;
    std::string handover;  // from the shard's last arrival
  };

  static SourcePlan with_starts(SourcePlan plan, const std::string& handover) {
    for (PartitionPlan& partition : plan.partitions) {
      const std::optional<Offset> start = handed_start(handover, plan, partition);
      partition.needs_start = !start;
      if (start) partition.start = *start;
    }
    return plan;
  }

  std::map<std::pair<TypeNumber, ShardId>, Feeds> shards_;
};

}  // namespace shoal::lanes
