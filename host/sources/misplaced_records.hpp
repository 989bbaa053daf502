#pragma once
// A record is misplaced if its entity is not in the shard that reads its partition. These functions explain
// why a source has such records, and what lets them run if the source holds them. They do no I/O.

#include <cstdint>
#include <map>
#include <string>

#include "host/config/config.hpp"

namespace shoal::sources {

using PartitionCounts = std::map<std::string, std::uint32_t>;  // keyed by topic

// Like config::misplaced_records_of, but a join holds by default until the hosts can keep its order.
config::MisplacedRecords active_misplaced_records(const config::Config& config, const config::Source& source);

// Returns why records are misplaced even if the producers use the type's partitioner, or an empty string.
std::string why_scattered(const config::Config& config, const config::Source& source,
                          const PartitionCounts& counts, std::uint32_t shard_count);

// Returns the change of the application after which the source reads a topic with that many partitions.
// Requires: the source does not forward.
std::string placement_advice(const config::Config& config, const config::Source& source,
                             std::uint32_t partition_count);

}  // namespace shoal::sources
