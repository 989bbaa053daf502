#pragma once
// check_sources validates each of the [[sources]] in the configuration, and the sources against each other. A
// source is a set of Kafka topics that feeds an entity type.

#include <cstdint>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/consistency.hpp"

namespace shoal::config {

void check_sources(const Config& config, const Places& places, std::vector<Problem>& problems);

// Why two sources must not read the same topic.
enum class Conflict : std::uint8_t {
  none,
  group,  // they share a consumer group, and would overwrite each other's offsets
  type,   // they feed the same durable type, whose log stores one offset per partition and offsets_name
};
Conflict conflict_of(const Source& one, const Source& other, const std::vector<EntityType>& types);

}  // namespace shoal::config
