#pragma once
// least-shards is the built-in shard allocation strategy. It gives every lane in the cluster the same number
// of shards.

#include <cstdint>

#include "cluster/sharding/protocol/policy.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

// Hosts with equal lane counts may differ by `threshold` shards, which is at least 1. Ties go to the zone
// with fewer shards of the type, then to the host with fewer shards of all types, and then to the oldest
// host. A host gives away first the shards for which the receiving host is warm. The function is idempotent.
// Without warm hosts, its running time is proportional to members × (unassigned shards + moves).
AllocationAnswer least_shards(const AllocationView& view, std::uint32_t threshold = 1);

// Fails with invalid_argument if there is an unknown setting, or the threshold is not a positive integer.
Result<std::uint32_t> threshold_of(const Choice& choice);

}  // namespace shoal::sharding
