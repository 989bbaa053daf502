#pragma once
// Which partition a key belongs to, in the ways in which Kafka's clients choose one. Sinks get Java's; the
// shards of a type follow the producers of its topics. [any-thread]

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/abi/base.h"

namespace shoal::kafka {

// Each requires: `key` is not null (an empty key is hashed), `partition_count` > 0.

// The partition that Java's default partitioner and librdkafka's `murmur2_random` choose.
std::uint32_t partition_of(shoal_bytes key, std::uint32_t partition_count);
// The partition that librdkafka's default chooses, `consistent_random`: most producers in Python, Go, .NET
// and C++.
std::uint32_t crc32_partition_of(shoal_bytes key, std::uint32_t partition_count);
// The partition that Sarama's hash partitioner and librdkafka's `fnv1a_random` choose.
std::uint32_t fnv1a_partition_of(shoal_bytes key, std::uint32_t partition_count);

struct Partitioner {
  std::string_view name;  // in the configuration
  std::uint32_t (*partition_of)(shoal_bytes key, std::uint32_t partition_count);
};

// The preferred one first.
inline constexpr std::array<Partitioner, 3> partitioners{
    {{"murmur2", partition_of}, {"crc32", crc32_partition_of}, {"fnv1a", fnv1a_partition_of}}};

// Null where none is called that: a member of a later version may have one more.
const Partitioner* find_partitioner(std::string_view name);
// Requires: one of them is called that.
const Partitioner& partitioner_of(std::string_view name);

// The names of those that have a key in this partition: "crc32", "crc32 or fnv1a"; empty: none has.
std::string partitioners_with(shoal_bytes key, std::uint32_t partition, std::uint32_t partition_count);

}  // namespace shoal::kafka
