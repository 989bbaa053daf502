#pragma once
// Routes is the Router with the handlers of all HTTP endpoints. Each resource registers its handlers in its
// own .cpp file. [management]

#include "host/management/api/host_api.hpp"
#include "host/management/http/router.hpp"

namespace shoal::management {

// Handlers keep a reference to the router, so the router cannot be copied or moved.
class Routes : public Router {
 public:
  Routes(HostApi& host, RouteOptions options);
  Routes(const Routes&) = delete;
  Routes& operator=(const Routes&) = delete;
};

void add_health_routes(Router& router, HostApi& host);
void add_turns_route(Router& router, HostApi& host);
void add_why_route(Router& router, HostApi& host);
void add_listing_route(Router& router, HostApi& host);
void add_edit_routes(Router& router, HostApi& host);
void add_entity_routes(Router& router, HostApi& host);
void add_dead_letter_routes(Router& router, HostApi& host);
void add_type_routes(Router& router, HostApi& host);
void add_blockage_routes(Router& router, HostApi& host);
void add_source_routes(Router& router, HostApi& host);
void add_journal_routes(Router& router, HostApi& host);
void add_application_routes(Router& router, HostApi& host);
void add_module_routes(Router& router, HostApi& host);
void add_overview_routes(Router& router, HostApi& host);
void add_shard_routes(Router& router, HostApi& host);
void add_strategy_routes(Router& router, HostApi& host);
void add_cluster_routes(Router& router, HostApi& host);
void add_akka_routes(Router& router, HostApi& host);

}  // namespace shoal::management
