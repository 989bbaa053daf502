#pragma once
// The key partitioners of the common Kafka clients. Sinks always use Java's; the shards of a type use that of
// its topics' producers. [any-thread]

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

// In order of preference.
inline constexpr std::array<Partitioner, 3> partitioners{
    {{"murmur2", partition_of}, {"crc32", crc32_partition_of}, {"fnv1a", fnv1a_partition_of}}};

// Returns null for an unknown name, which a member with a later version may use.
const Partitioner* find_partitioner(std::string_view name);
// Requires: the name is known.
const Partitioner& partitioner_of(std::string_view name);

// Lists the partitioners that map the key to this partition: "crc32", "crc32 or fnv1a", or an empty string.
std::string partitioners_with(shoal_bytes key, std::uint32_t partition, std::uint32_t partition_count);

}  // namespace shoal::kafka
