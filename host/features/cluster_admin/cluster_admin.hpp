#pragma once
// This function registers the routes, checks and status of the membership and the sharding. [control]

#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_cluster_admin(HostParts& host);

}  // namespace shoal::control
