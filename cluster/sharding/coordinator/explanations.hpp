#pragma once
// Explanations: the coordinator's answers to "why is it there" and "what is in use". They are read from the
// objects that decide: Survey, Goals and Pace.

#include "cluster/sharding/coordinator/files.hpp"
#include "cluster/sharding/coordinator/history.hpp"

namespace shoal::sharding {

// Requires: the table has the shard.
Explanation explain(const CoordinatorState& known, Targets& targets, const History& history, ShardKey key,
                    Now now);
Strategies list_strategies(const CoordinatorState& known, Targets& targets, const Files& files, Now now);

}  // namespace shoal::sharding
