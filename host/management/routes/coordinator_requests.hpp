#pragma once
// Reads what a route asks of the coordinator from the request's path and body. Pure.

#include "host/management/api/coordinator_api.hpp"
#include "host/management/http/route_call.hpp"

namespace shoal::management {

using ReadRequest = Result<sharding::Request> (*)(const RouteCall& call, CoordinatorApi& host);

// One for each route of strategies.md.
namespace coordinator_requests {

Result<sharding::Request> list(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> pause(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> resume(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> plan(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> apply(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> trial(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> pins(const RouteCall& call, CoordinatorApi& host);  // GET and PUT
Result<sharding::Request> pin(const RouteCall& call, CoordinatorApi& host);   // PUT and DELETE
Result<sharding::Request> move(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> shard(const RouteCall& call, CoordinatorApi& host);
Result<sharding::Request> shard_of_entity(const RouteCall& call, CoordinatorApi& host);

}  // namespace coordinator_requests

// Whether the request changes the cluster where it is carried out.
bool is_change(const sharding::Request& request);

}  // namespace shoal::management
