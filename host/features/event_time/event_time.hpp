#pragma once
// This function registers the check, the warnings and the status of the host's watermarks. [control]

#include "host/features/diagnostics/lag_monitor.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_event_time(HostParts& host, const LagMonitor& lag);

}  // namespace shoal::control
