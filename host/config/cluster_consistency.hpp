#pragma once
// check_cluster validates the keys of the configuration section [cluster] against each other.

#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

void check_cluster(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
