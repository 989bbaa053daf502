#pragma once
// The checkpoints of a lane's durable shards: in steps, and for the sake of the log that the shards share
// (durable/checkpoints.md). [lane]

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/store_backlog.hpp"

namespace shoal::lanes {

// Writes a bounded part of the checkpoints that are due or under way, where there is room. With each tick.
// Requires: no batch is open.
void write_checkpoints(LaneContext& ctx, const StoreBacklog& backlog);
// Commits what the shards have appended outside of a batch. Requires: the lane has a log.
void commit_checkpoints(LaneContext& ctx);

}  // namespace shoal::lanes
