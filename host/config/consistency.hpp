#pragma once
// These functions validate configuration keys against each other.

#include <map>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// The location of each list element in the file, keyed by the element's path, such as "sources[0]".
using Places = std::map<std::string, Origin>;

// Each of these functions appends contradictions to `problems`.
// Checks the application alone, such as for duplicate names or a topic that one consumer group reads twice.
void check_application(const Config& config, const Places& places, std::vector<Problem>& problems);
// Checks that the host has what the application needs, such as a Kafka cluster or a journal.
void check_requirements(const Config& config, const Places& places, std::vector<Problem>& problems);
// Checks the types' latencies against the host's timeouts. A stored application runs even if it fails this.
void check_type_latencies(const Config& config, std::vector<Problem>& problems);
// Runs all three, and checks the host's own keys.
void check_consistency(const Config& config, const Places& places, std::vector<Problem>& problems);

// Returns the location of a list element, or a default Origin if the element is not from the file.
Origin place_of(const Places& places, const std::string& list, std::size_t index);

}  // namespace shoal::config
