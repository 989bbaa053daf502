#pragma once
// The HTTP handlers for dead letters.

#include "host/api/cluster_api.hpp"
#include "host/api/dead_letters.hpp"
#include "host/api/pending_letters.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

void add_dead_letter_routes(RouteTable& routes, const ReadDeadLetters& recent, PendingLettersApi& pending,
                            const FindCluster& find_cluster);

}  // namespace shoal::management
