#pragma once
// Adds the routes of all features over a fake host, in the order of host/features/feature_list.cpp. The
// features that need a lane for their handlers get the fake's instead.

#include <functional>
#include <string>
#include <vector>

#include "host/api/replicas.hpp"
#include "host/features/applications/routes/application_routes.hpp"
#include "host/features/backup/routes/backup_routes.hpp"
#include "host/features/calls/routes/call_routes.hpp"
#include "host/features/cluster_admin/routes/cluster_routes.hpp"
#include "host/features/dead_letters/routes/dead_letter_routes.hpp"
#include "host/features/diagnostics/routes/diagnostics_routes.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"
#include "host/features/repair/routes/repair_routes.hpp"

namespace shoal::management {

template <class Host>
void add_entity_routes_of(RouteTable& routes, Host& host) {
  using Acknowledge = Responder<Nothing>;
  add_entity_routes(routes, std::bind_front(&Host::list_entities, &host),
                    [&host](const EntityPath& path, const Callback<EntityState>& done) {
                      host.describe_entity(path.type, path.id, done);
                    });
  routes.add(endpoints::list_rows, [&host](const RowsRequest& request, const Responder<RowsPage>& respond) {
    host.list_rows(request, respond.callback());
  });
  add_history_route(routes,
                    [&host](const EntityPath& path, HistoryQuery query, const Callback<EntityHistory>& done) {
                      host.entity_history(path.type, path.id, query, done);
                    });
  add_parked_route(routes, std::bind_front(&Host::list_parked, &host));
  const auto add = [&](const auto& endpoint, auto change) {
    routes.add(endpoint, [&host, change](const EntityPath& path, const Acknowledge& respond) {
      (host.*change)(path.type, path.id, respond.acknowledge());
    });
  };
  add(endpoints::park_entity, &Host::park_entity);
  add(endpoints::unpark_entity, &Host::unpark_entity);
  add_listing_route(routes, std::bind_front(&Host::scan_entities, &host));
  add_turns_route(routes, std::bind_front(&Host::watch_entity, &host));
  add(endpoints::erase_entity, &Host::erase_entity);
  add_edit_routes(routes, std::bind_front(&Host::edit_entities, &host),
                  std::bind_front(&Host::describe_type, &host));
}

template <class Host>
void add_all_routes(RouteTable& routes, Host& host) {
  const FindCluster cluster = std::bind_front(&Host::cluster, &host);
  const ReadDeadLetters letters = std::bind_front(&Host::dead_letters, &host);
  add_health_routes(routes, std::bind_front(&Host::health, &host), std::bind_front(&Host::status, &host));
  add_why_route(routes, std::bind_front(&Host::why, &host));
  add_call_routes(routes, std::bind_front(&Host::ask, &host), std::bind_front(&Host::tell, &host));
  add_entity_routes_of(routes, host);
  add_type_routes(routes, std::bind_front(&Host::describe_type, &host));
  routes.add(endpoints::list_replicas, [&host](const ListQuery& query) -> Result<ReplicaList> {
    const Status status = host.status();
    for (const ReplicaStatus& replica : status.replicas) {
      if (replica.type == query.type) return ReplicaList{query.type, {{replica, status.node}}};
    }
    return error(ErrorCode::not_found, "no type reads such a replica");
  });
  routes.add(
      endpoints::resume_type, [&host](const ResumeType& request, const Responder<ResumedType>& respond) {
        host.resume_type(request, respond.with<void>([type = request.type] { return ResumedType{type}; }));
      });
  add_blockage_routes(routes, std::bind_front(&Host::blockages, &host));
  add_dead_letter_routes(routes, letters, host.pending_letters(), cluster);
  add_source_routes(routes, host.sources());
  add_journal_routes(routes, std::bind_front(&Host::pause_turns, &host));
  add_application_routes(routes, host.application());
  add_module_routes(routes, std::bind_front(&Host::modules, &host),
                    std::bind_front(&Host::command_module, &host));
  add_shard_routes(routes);
  add_strategy_routes(routes);
  add_cluster_routes(routes, cluster);
  add_overview_routes(routes, host.activity(), cluster, letters);
  add_akka_routes(routes, cluster);
}

}  // namespace shoal::management
