#pragma once
// The HTTP handlers that show and change the members of a cluster, and the allocation of its shards.

#include "host/api/cluster_api.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

void add_shard_routes(RouteTable& routes);
void add_strategy_routes(RouteTable& routes);
void add_cluster_routes(RouteTable& routes, const FindCluster& find_cluster);
void add_akka_routes(RouteTable& routes, const FindCluster& find_cluster);

}  // namespace shoal::management
