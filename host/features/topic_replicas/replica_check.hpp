#pragma once
// Checks the replication of Shoal's own topics, which may have been created while there were fewer brokers.
// It raises min.insync.replicas where the replicas allow it, and reports the topics that need more replicas.

#include "host/services/host_parts.hpp"

namespace shoal::control {

void add_replica_check(HostParts& host);

}  // namespace shoal::control
