#pragma once
// Validates each of the [[sources]], and the sources against each other. Pure.

#include <cstdint>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/consistency.hpp"

namespace shoal::config {

void check_sources(const Config& config, const Places& places, std::vector<Problem>& problems);

// Why two sources must not read the same topic.
enum class Conflict : std::uint8_t {
  none,
  group,  // they would overwrite each other's committed offsets
  type,   // the type is durable, and its log stores one offset per partition
};
Conflict conflict_of(const Source& one, const Source& other, const std::vector<EntityType>& types);

}  // namespace shoal::config
