#pragma once
// Registers the endpoints and the warnings for publishing existing states, and for purging erased entities.

#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_type_jobs(HostParts& host);

}  // namespace shoal::control
