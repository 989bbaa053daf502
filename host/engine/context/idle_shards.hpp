#pragma once
// These functions let a lane's ticks skip the shards that have nothing to do. ../scheduling.md has the rules.
// `unix_ms` is the time of the current tick. [lane]

#include <cstdint>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Returns the Unix time until which no tick has work for the shard, unless something uses the shard. The
// result is 0 if there is work now.
std::int64_t idle_until_ms(LaneContext& ctx, Shard& shard, std::int64_t unix_ms);
// Begins a tick: wakes the shards whose time has come, or all of them if a full tick is due.
void wake_due_shards(LaneContext& ctx, std::int64_t unix_ms);
// Ends a tick: lets the shards sleep that are idle, and that nothing has used since the previous tick.
void put_idle_shards_to_sleep(LaneContext& ctx, std::int64_t unix_ms);

}  // namespace shoal::engine
