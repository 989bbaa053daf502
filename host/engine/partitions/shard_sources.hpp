#pragma once
// ShardSources remembers, in a cluster, which Kafka partitions feed each shard. It stores them as plans: a
// SourcePlan tells a lane which partitions of one source to consume, and from which offsets. The partitions
// are consumed whenever the shard is on this host, and their start offsets are determined again each time
// that the shard arrives. A shard may arrive with a handover: the encoded offsets at which its previous host
// stopped.
//
// The LaneGroup owns the object and uses it under the LaneGroup's mutex. It holds the plans and one handover
// for each shard, and does no I/O.

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/partitions/handover.hpp"

namespace shoal::engine {

class ShardSources {
 public:
  // Stores a plan whose partitions all feed this shard. Returns the plan with its start offsets filled in,
  // for use if the shard is on this host now.
  SourcePlan add(TypeNumber type, ShardId shard, SourcePlan plan) {
    Feeds& feeds = shards_[{type, shard}];
    plan.follows_shards = true;
    return with_starts(feeds.plans.emplace_back(std::move(plan)), feeds.handover);
  }

  // Called when the shard arrives. Returns the plans for the shard's lane. The handover is kept, so that it
  // also supplies the start offsets of plans that are added later.
  std::vector<SourcePlan> arrive(TypeNumber type, ShardId shard, std::string handover) {
    Feeds& feeds = shards_[{type, shard}];
    feeds.handover = std::move(handover);
    std::vector<SourcePlan> plans;
    plans.reserve(feeds.plans.size());
    for (const SourcePlan& plan : feeds.plans) plans.push_back(with_starts(plan, feeds.handover));
    return plans;
  }

  // Called when the shard has closed. `ended` has the offsets at which this host stopped consuming. Returns
  // the handover for the next host. If the shard arrived with offsets for partitions that this host did not
  // consume, those offsets are passed on unchanged.
  std::string depart(TypeNumber type, ShardId shard, std::span<const SourcePlan> ended) {
    return handover_of(ended, std::exchange(shards_[{type, shard}].handover, {}));
  }

  // Drops the plans of a type that is reopened.
  void forget(TypeNumber type) {
    std::erase_if(shards_, [type](const auto& shard) { return shard.first.first == type; });
  }

 private:
  struct Feeds {
    std::vector<SourcePlan> plans;
    std::string handover;  // the handover with which the shard last arrived
  };

  static SourcePlan with_starts(SourcePlan plan, const std::string& handover) {
    for (PartitionPlan& partition : plan.partitions) {
      const std::optional<Offset> start = handed_start(handover, plan, partition);
      partition.needs_start = !start;
      if (start) partition.continue_at(*start);
    }
    return plan;
  }

  std::map<std::pair<TypeNumber, ShardId>, Feeds> shards_;
};

}  // namespace shoal::engine
