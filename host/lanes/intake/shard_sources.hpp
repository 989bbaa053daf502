#pragma once
// ShardSources: the partitions that feed each shard of a cluster, as this host's sources have them. They are
// read whenever the shard is here, and no start outlasts a stay.
//
// Pure; owned by the LaneGroup and used under its mutex. Bounds: a plan a partition, a handover a shard.

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/intake/handover.hpp"

namespace shoal::lanes {

class ShardSources {
 public:
  // Keeps a plan whose partitions all feed this shard. Gives it as the lane needs it if the shard is here.
  SourcePlan add(TypeNumber type, ShardId shard, SourcePlan plan) {
    Feeds& feeds = shards_[{type, shard}];
    plan.follows_shards = true;
    return with_starts(feeds.plans.emplace_back(std::move(plan)), feeds.handover);
  }

  // The shard comes here. Gives the plans for its lane. The handover also serves sources that open later.
  std::vector<SourcePlan> arrive(TypeNumber type, ShardId shard, std::string handover) {
    Feeds& feeds = shards_[{type, shard}];
    feeds.handover = std::move(handover);
    std::vector<SourcePlan> plans;
    plans.reserve(feeds.plans.size());
    for (const SourcePlan& plan : feeds.plans) plans.push_back(with_starts(plan, feeds.handover));
    return plans;
  }

  // The shard has closed. Gives its handover, which passes on what this host had no source for.
  std::string depart(TypeNumber type, ShardId shard, std::span<const SourcePlan> ended) {
    return handover_of(ended, std::exchange(shards_[{type, shard}].handover, {}));
  }

 private:
  struct Feeds {
    std::vector<SourcePlan> plans;
    std::string handover;  // with which the shard came last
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
