#pragma once
// least-shards: the built-in strategy. It gives every lane as many shards.

#include <cstdint>

#include "cluster/sharding/protocol/policy.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

// Hosts with as many lanes may differ by `threshold` shards, at least 1. Between equal hosts the one with
// fewer shards of all types gets a shard, then the oldest. Asked with its own answer, it changes nothing.
// Time: members × (shards without a home + moves).
AllocationAnswer least_shards(const AllocationView& view, std::uint32_t threshold = 1);

// invalid_argument: there is another setting, or the threshold is no number from 1 on.
Result<std::uint32_t> threshold_of(const Choice& choice);

}  // namespace shoal::sharding
