#pragma once
// These functions register the operations that read entities, both active and passivated, without activating
// any. In a cluster, the router has forwarded a request for one entity to that entity's home.
//
// A lane knows its active entities and the passivated states that are still in memory. A lane must not wait
// for the disk, so the remaining states are read from the state store on the control thread. [control]

#include "host/services/host_parts.hpp"

namespace shoal::control {

// Lists some ids of a type, and shows an entity's state and rows.
void add_entity_queries(HostParts& host);
// Reads an entity's committed records from its shard's log.
void add_entity_history(HostParts& host);
// Lists all entities of a type, page by page.
void add_entity_listing(HostParts& host);
// Shows an entity's turns as they run.
void add_entity_watch(HostParts& host);

}  // namespace shoal::control
