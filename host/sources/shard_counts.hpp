#pragma once
// ShardCounts determines how many shards a source's entity type has, and whether a topic's partition count
// fits that number. A new type gets one shard per partition by default. [sources]

#include <cstdint>
#include <optional>
#include <string>

#include "host/sources/source.hpp"

namespace shoal::sources {

class ShardCounts {
 public:
  explicit ShardCounts(const SourceContext& ctx) : ctx_(ctx) {}

  // Returns the shard count if it is already fixed by this host, the cluster or the journal. Returns nullopt
  // if the topics determine it.
  Result<std::optional<std::uint32_t>> fixed_shard_count(const Source& source) const;
  // Returns the shard count of the type's log, or nullopt if it has none.
  Result<std::optional<std::uint32_t>> logged_shard_count(const Source& source) const;
  // Returns the shard count with which the source opens its type. Fails if one of the topics does not fit.
  Result<std::uint32_t> shards_for(const Source& source, const PartitionCounts& counts) const;
  // Returns why the topic cannot feed `shard_count` shards, or an empty string if it can.
  std::string why_not_fed(const Source& source, const PartitionCounts::value_type& topic,
                          std::uint32_t shard_count) const;
  // Whether the source cannot even go on reading the old partitions of a topic that has grown.
  static bool needs_equal_counts(const Source& source);

 private:
  const SourceContext& ctx_;
};

}  // namespace shoal::sources
