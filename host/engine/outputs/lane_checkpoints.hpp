#pragma once
// These functions write, in small steps, the checkpoints of the durable shards on one lane. A checkpoint is a
// full copy of a shard's state. Some checkpoints are written only so that the log which the lane's shards
// share can be truncated. See shard_log/checkpoints.md. [lane]

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/store_backlog.hpp"

namespace shoal::engine {

// Writes a bounded part of the checkpoints that are due or in progress, unless back-pressure forbids it. Call
// it at each periodic tick of the lane.
// Requires: no batch of messages is being processed.
void write_checkpoints(LaneContext& ctx, const StoreBacklog& backlog);
// Writes another part of each checkpoint that the shard's turns have outpaced. Call it after each round of
// work. Requires: no batch of messages is being processed.
void catch_up_checkpoints(LaneContext& ctx, const StoreBacklog& backlog);
// Schedules the commit of all appended log records, including those from outside a batch of messages.
// Requires: the lane has a log.
void submit_appended(LaneContext& ctx, CommitWait wait);

}  // namespace shoal::engine
