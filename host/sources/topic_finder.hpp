#pragma once
// TopicFinder discovers the topics of sources, by name or by pattern, and their partition counts. Its
// requests also show whether Kafka is reachable. Functions without a thread tag are [sources].

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/sources/partition_range.hpp"
#include "host/sources/shard_counts.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

class TopicFinder {
 public:
  TopicFinder(const SourceContext& ctx, const Sources& sources, const ShardCounts& shards)
      : ctx_(ctx), sources_(sources), shards_(shards) {}

  // Sets `source.topics` from the source's names and patterns. Requires: the source has not started reading.
  Result<void> find_topics(Source& source);
  // Returns the topics that match a pattern of a running source, and that it can read but does not yet.
  Result<std::vector<PartitionRange>> new_topics(Source& source);
  // Returns the current partition counts of `source.topics`. A missing topic is added to `source.gone`.
  Result<PartitionCounts> partition_counts(Source& source);

  // Why Kafka is unreachable, or an empty string. [any-thread]
  std::string kafka_reason() const;
  void set_kafka_reason(std::string reason);

 private:
  Result<std::uint32_t> count_of(Source& source, const std::string& topic);
  Result<PartitionCounts> matching_topics(const Source& source);
  Result<std::optional<std::uint32_t>> wanted_count(Source& source);
  std::string why_not_read(const Source& source, const std::string& topic) const;
  PartitionCounts fitting(Source& source, const PartitionCounts& found, std::uint32_t shard_count);

  const SourceContext& ctx_;
  const Sources& sources_;
  const ShardCounts& shards_;
  mutable std::mutex mutex_;  // guards `kafka_reason_`
  std::string kafka_reason_ = "no broker has responded yet";
};

}  // namespace shoal::sources
