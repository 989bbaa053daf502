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

// Publishes the bottlenecks, the sizes of the lane's queues and types, and the progress of its recoveries.
class LaneGauges : public LanePart {
 public:
  LaneGauges(LaneContext& ctx, Outflow& outflow, const LaneSources& sources, const DurableShards& durable)
      : ctx_(ctx), outflow_(outflow), sources_(sources), durable_(durable) {}

  void tick() override;

 private:
  void publish_store_wait();

  LaneContext& ctx_;
  Outflow& outflow_;
  const LaneSources& sources_;
  const DurableShards& durable_;
  double store_wait_share_ = 0;
  std::uint64_t store_writes_ = 0;
  std::int64_t store_moved_ns_ = 0;  // the last tick at which input did not wait, or a write had finished
};

}  // namespace shoal::engine
