#pragma once
// StoppedPartitions remembers where the sources of a reopened, non-durable type have stopped, until they are
// opened again. It does for a standalone host what a handover does in a cluster, and identifies a partition
// in the same way. The LaneGroup owns the object and uses it under its mutex.

#include <map>
#include <string>
#include <tuple>

#include "host/engine/partitions/source_plan.hpp"

namespace shoal::engine {

class StoppedPartitions {
 public:
  void add(const SourcePlan& ended) {
    for (const PartitionPlan& partition : ended.partitions) {
      if (!partition.needs_start) next_[key_of(ended, partition)] = partition.start;
    }
  }
  // Makes the plan's partitions continue where they have stopped, and forgets them.
  void resume(SourcePlan& plan) {
    for (PartitionPlan& partition : plan.partitions) {
      if (const auto found = next_.extract(key_of(plan, partition))) partition.continue_at(found.mapped());
    }
  }

 private:
  using Key = std::tuple<TypeNumber, std::string, std::string, Partition>;

  static Key key_of(const SourcePlan& source, const PartitionPlan& partition) {
    return {source.type, source.commits ? source.group : source.name, partition.topic, partition.partition};
  }

  std::map<Key, Offset> next_;
};

}  // namespace shoal::engine
