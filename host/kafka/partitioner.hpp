#pragma once
// This file implements the key partitioners of the common Kafka clients. Output topics always use the Java
// client's partitioner. An entity type maps ids to shards with the partitioner that the producers of its
// input topics use. [any-thread]

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/abi/base.h"

namespace shoal::kafka {

// Each of the three functions requires that `key` is not null (an empty key is hashed), and that
// `partition_count` > 0.

// The partition that Java's default partitioner and librdkafka's `murmur2_random` choose.
std::uint32_t partition_of(shoal_bytes key, std::uint32_t partition_count);
// The partition that librdkafka's default, `consistent_random`, chooses. Most producers in Python, Go, .NET
// and C++ use this partitioner.
std::uint32_t crc32_partition_of(shoal_bytes key, std::uint32_t partition_count);
// The partition that Sarama's hash partitioner and librdkafka's `fnv1a_random` choose.
std::uint32_t fnv1a_partition_of(shoal_bytes key, std::uint32_t partition_count);

struct Partitioner {
  std::string_view name;  // the name that the configuration uses
  std::uint32_t (*partition_of)(shoal_bytes key, std::uint32_t partition_count);
};

// The partitioners that can be detected from a topic's keys, in order of preference.
inline constexpr std::array<Partitioner, 3> partitioners{
    {{"murmur2", partition_of}, {"crc32", crc32_partition_of}, {"fnv1a", fnv1a_partition_of}}};

// Also finds `number` and `worker`, which map a decimal number to its remainder, and any other key to 0.
// NAME-int and NAME-long hash a decimal id as the 4 or 8 bytes of its key, and any other id like NAME.
// Returns null for an unknown name, which a cluster member with a later Shoal version may use.
const Partitioner* find_partitioner(std::string_view name);
// Requires: the name is known.
const Partitioner& partitioner_of(std::string_view name);

// Lists the partitioners that map the key to this partition: "crc32", "crc32 or fnv1a", or an empty string.
std::string partitioners_with(shoal_bytes key, std::uint32_t partition, std::uint32_t partition_count);

}  // namespace shoal::kafka
