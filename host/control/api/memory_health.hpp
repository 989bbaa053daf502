#pragma once
// This function registers the status and the warning of the host's memory. [control]

#include "host/control/api/host_parts.hpp"
#include "host/control/memory/memory_shedder.hpp"

namespace shoal::control {

void add_memory(HostParts& host, const MemoryShedder& shedder);

}  // namespace shoal::control
