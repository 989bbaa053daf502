#pragma once
// newest_keys samples the keys of the newest records in Kafka topics, using a separate consumer.

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/partitioner_choice.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// At most this many keys are sampled per partition.
inline constexpr std::size_t newest_keys_max = 100;

// `topics` maps each topic to its partition count. Records without a key, and partitions that do not respond
// in time, are skipped. The function joins no consumer group, and blocks for up to `timeout`.
// Errors: unreachable if no partition responds; bad_config if a property of `[kafka.client]` is rejected.
// [control]
Result<std::vector<PlacedKey>> newest_keys(const config::Kafka& kafka, const std::string& client_id,
                                           const std::map<std::string, std::uint32_t>& topics,
                                           std::chrono::milliseconds timeout);

}  // namespace shoal::kafka
