#pragma once
// This function publishes, for each durable shard of a lane, how long the shard has waited for the journal or
// for Kafka records without any progress. In a cluster, a shard that waits too long moves to another host.
// Back-pressure from receivers and sinks does not count.
//
// Waits are counted in the lane's periodic ticks (100 ms). A lane does not tick while it runs a handler, so
// time spent in slow handlers is not blamed on the journal.

#include <cstdint>

#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/store_backlog.hpp"

namespace shoal::engine {

// Call it at each tick. `recovery_steps` is the result of DurableShards::recovery_steps. [lane]
void publish_shard_waits(LaneContext& ctx, const LaneSources& sources, const StoreBacklog& backlog,
                         std::uint64_t recovery_steps);

}  // namespace shoal::engine
