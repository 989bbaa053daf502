#pragma once
// Drives the checkpoints of a lane's durable shards incrementally, including those that let the shared log be
// truncated (durable/checkpoints.md). [lane]

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/store_backlog.hpp"

namespace shoal::lanes {

// Writes a bounded part of the checkpoints that are due or in progress, if there is capacity. Call at each
// tick.
// Requires: no batch is open.
void write_checkpoints(LaneContext& ctx, const StoreBacklog& backlog);
// Submits the records that shards have appended outside a batch. Requires: the lane has a log.
void commit_checkpoints(LaneContext& ctx);

}  // namespace shoal::lanes
