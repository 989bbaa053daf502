#pragma once
// At each tick, a lane publishes what each of its partitions is waiting for. Another thread samples that to
// explain a late partition. [lane]

#include <cstdint>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/outflow.hpp"
#include "host/engine/shards/durable_shards.hpp"

namespace shoal::engine {

// Sets PartitionCounters::bottleneck, and resets LanePartition::was_empty.
void publish_bottlenecks(const LaneSources& sources, Outflow& outflow);

// Publishes the bottlenecks, and the sizes of the lane's queues.
class LaneGauges : public LanePart {
 public:
  LaneGauges(LaneContext& ctx, Outflow& outflow, const LaneSources& sources, const DurableShards& durable)
      : ctx_(ctx), outflow_(outflow), sources_(sources), durable_(durable) {}

  void tick() override;

 private:
  LaneContext& ctx_;
  Outflow& outflow_;
  const LaneSources& sources_;
  const DurableShards& durable_;
};

}  // namespace shoal::engine
