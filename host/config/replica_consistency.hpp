#pragma once
// This file checks the keys of replicated types and of the types that read them.

#include <vector>

#include "host/config/consistency.hpp"

namespace shoal::config {

void check_replicas(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
