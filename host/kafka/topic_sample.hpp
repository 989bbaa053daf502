#pragma once
// sample_topic reads some old and some new records from every partition of a topic.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

struct SampledRecord {
  Partition partition;
  Offset offset;
  std::string key;                   // empty if it is null
  std::optional<std::string> value;  // nullopt for a tombstone
};

struct TopicSample {
  std::string topic;
  std::uint32_t partition_count = 0;
  std::vector<SampledRecord> records{};
};

// Returns up to about 20,000 records or 16 MiB. The function joins no consumer group, commits nothing, and
// blocks. `timeout` applies to each request. The errors are those of TopicClient and `scan_records`.
Result<TopicSample> sample_topic(const config::Kafka& kafka, const std::string& topic,
                                 std::chrono::milliseconds timeout);

}  // namespace shoal::kafka
