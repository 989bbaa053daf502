#pragma once
// Clients follow the committed states of an entity, through any host. [control]

#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_following(HostParts& host);

}  // namespace shoal::control
