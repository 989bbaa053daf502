#pragma once
// This function registers the status and the warning of the host's memory. [control]

#include "host/features/memory/memory_shedder.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_memory(HostParts& host, const MemoryShedder& shedder);

}  // namespace shoal::control
