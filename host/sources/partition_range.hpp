#pragma once
// A PartitionRange is the partitions [first, end) of a topic.

#include <cstdint>
#include <string>

namespace shoal::sources {

struct PartitionRange {
  std::string topic;
  std::uint32_t first = 0;
  std::uint32_t end = 0;
};

}  // namespace shoal::sources
