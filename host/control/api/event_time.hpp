#pragma once
// This function registers the check, the warnings and the status of the host's watermarks. [control]

#include "host/control/api/host_parts.hpp"
#include "host/control/health/lag_monitor.hpp"

namespace shoal::control {

void add_event_time(HostParts& host, const LagMonitor& lag);

}  // namespace shoal::control
