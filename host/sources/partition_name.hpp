#pragma once
// name_of formats a Kafka partition as "topic/partition", for error and log messages.

#include <string>

#include "shoal/base/ids.hpp"

namespace shoal::sources {

inline std::string name_of(const std::string& topic, Partition partition) {
  return topic + "/" + std::to_string(partition.value);
}

}  // namespace shoal::sources
