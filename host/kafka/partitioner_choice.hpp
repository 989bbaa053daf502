#pragma once
// These functions detect which partitioner a topic's producers use, from a sample of keys. They do no I/O.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "host/kafka/partitioner.hpp"

namespace shoal::kafka {

struct PlacedKey {
  std::string key;
  std::uint32_t partition = 0;
  std::uint32_t partition_count = 0;  // the partition count of the key's topic
};

// Returns, in order of preference, the partitioners that would put the keys into the partitions where they
// were found, either with the current partition count or before partitions were added. One key in ten may be
// an outlier. If there are no keys, all partitioners match.
std::vector<Partitioner> fitting_partitioners(std::span<const PlacedKey> keys);

// The partitioner that matches the most keys.
const Partitioner& closest_partitioner(std::span<const PlacedKey> keys);

// Counts the matches of each partitioner: "murmur2 57, crc32 61, fnv1a 20 of 120 keys".
std::string describe_fits(std::span<const PlacedKey> keys);

}  // namespace shoal::kafka
