#pragma once
// Formats a partition's name for messages.

#include <string>

#include "shoal/base/ids.hpp"

namespace shoal::sources {

inline std::string name_of(const std::string& topic, Partition partition) {
  return topic + "/" + std::to_string(partition.value);
}

}  // namespace shoal::sources
