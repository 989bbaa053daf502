#pragma once
// sample_topic reads some old and some new records from every partition of a topic.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

inline constexpr std::string_view key_schema_header = "__key_schema_id";
inline constexpr std::string_view value_schema_header = "__value_schema_id";

struct SampledRecord {
  Partition partition;
  Offset offset;
  std::string key;                   // empty if it is null
  std::optional<std::string> value;  // nullopt for a tombstone
  // The headers in which a registry's serializers may put the schema ids; empty if they are absent.
  std::string key_schema_id{};
  std::string value_schema_id{};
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
