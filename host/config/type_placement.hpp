#pragma once
// This file checks the keys that determine where a type's entities run: `workers` and `local`.

#include <vector>

#include "host/config/consistency.hpp"

namespace shoal::config {

// Reports the keys that contradict `workers` or `local`. Then gives each type with workers the shard count
// and the partitioner that `workers` implies. Call it before the other consistency checks.
void resolve_placement(Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
