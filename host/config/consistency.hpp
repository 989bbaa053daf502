#pragma once
// check_consistency validates configuration keys against each other.

#include <map>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// The location of each list element in the file, keyed by the element's path, such as "sources[0]".
using Places = std::map<std::string, Origin>;

// Appends contradictions to `problems`, such as duplicate names, a topic that one consumer group reads twice,
// or sources without a Kafka cluster.
void check_consistency(const Config& config, const Places& places, std::vector<Problem>& problems);

// Returns the location of a list element, or a default Origin if the element is not from the file.
Origin place_of(const Places& places, const std::string& list, std::size_t index);

}  // namespace shoal::config
