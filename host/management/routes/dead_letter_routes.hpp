#pragma once
// The HTTP handlers for dead letters.

#include "host/management/api/cluster_api.hpp"
#include "host/management/api/dead_letters.hpp"
#include "host/management/api/pending_letters.hpp"
#include "host/management/http/route_table.hpp"

namespace shoal::management {

void add_dead_letter_routes(RouteTable& routes, const ReadDeadLetters& recent, PendingLettersApi& pending,
                            const FindCluster& find_cluster);

}  // namespace shoal::management
