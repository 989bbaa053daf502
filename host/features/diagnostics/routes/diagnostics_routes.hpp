#pragma once
// The HTTP handlers that show how a host and its cluster are doing.

#include <functional>
#include <string>
#include <vector>

#include "host/api/activity_api.hpp"
#include "host/api/check.hpp"
#include "host/api/cluster_api.hpp"
#include "host/api/dead_letters.hpp"
#include "host/api/status.hpp"
#include "host/api/why.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

void add_health_routes(RouteTable& routes, const std::function<std::vector<Check>()>& checks,
                       const std::function<Status()>& status);
// `explain` returns this host's facts and issues about a subject, without a summary, within half a second. It
// fails with `not_found` for an unknown subject.
void add_why_route(RouteTable& routes, const Async<Why, std::string>& explain);
void add_overview_routes(RouteTable& routes, ActivityApi& activity, const FindCluster& find_cluster,
                         const ReadDeadLetters& dead_letters);

}  // namespace shoal::management
