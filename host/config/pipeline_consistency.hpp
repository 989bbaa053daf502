#pragma once
// This file checks the keys of the sources and types that run on event time (see pipelines.hpp).

#include <vector>

#include "host/config/consistency.hpp"

namespace shoal::config {

void check_pipelines(const Config& config, const Places& places, std::vector<Problem>& problems);

}  // namespace shoal::config
