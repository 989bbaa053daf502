#pragma once
// These functions register the operations that read entities, both active and passivated, without activating
// any. In a cluster, the router has forwarded a request for one entity to that entity's home.
//
// A lane knows its active entities and the passivated states that are still in memory. A lane must not wait
// for the disk, so the remaining states are read from the state store on the control thread. [control]

#include "host/services/host_parts.hpp"

namespace shoal::control {

struct StateQuery {
  std::string id;
  std::function<void(Error)> fail;
  // Runs on the lane. `stored` is the state of a passivated entity, and otherwise null. `shard` may be null.
  std::function<void(engine::Lane&, engine::Shard* shard, const journal::ReadState* stored)> answer;
};
// Calls one of the query's functions, after it has read the entity's state from the store if necessary. That
// state was current at some instant of the query, even if the entity has been activated since. [lane]
void with_stored_state(const HostParts& host, engine::Lane& lane, engine::Shard* shard, StateQuery query);

// Lists some ids of a type, and shows an entity's state and rows.
void add_entity_queries(HostParts& host);
// Reads an entity's committed records from its shard's log.
void add_entity_history(HostParts& host);
// Lists all entities of a type, page by page.
void add_entity_listing(HostParts& host);
// Shows an entity's turns as they run.
void add_entity_watch(HostParts& host);

}  // namespace shoal::control
