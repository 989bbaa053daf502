#pragma once
// Detects the partitioner of a topic's producers from a sample of keys. Pure.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "host/kafka/partitioner.hpp"

namespace shoal::kafka {

struct PlacedKey {
  std::string key;
  std::uint32_t partition = 0;
  std::uint32_t partition_count = 0;  // of its topic
};

// Returns, in order of preference, the partitioners that explain where the keys are, either now or before
// partitions were added. One key in ten may be an outlier. Without keys, all of them match.
std::vector<Partitioner> fitting_partitioners(std::span<const PlacedKey> keys);

// The partitioner that matches the most keys.
const Partitioner& closest_partitioner(std::span<const PlacedKey> keys);

// Counts the matches of each partitioner: "murmur2 57, crc32 61, fnv1a 20 of 120 keys".
std::string describe_fits(std::span<const PlacedKey> keys);

}  // namespace shoal::kafka
