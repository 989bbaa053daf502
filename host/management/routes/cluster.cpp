// The handlers for cluster membership.

#include "host/management/api/cluster.hpp"

#include "cluster/version.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {

void add_cluster_routes(Router& router, HostApi& host) {
  router.add(endpoints::show_cluster, [&host](Nothing) -> Result<ClusterOverview> {
    SHOAL_TRY(api, host.cluster());
    const auto view = api->view();
    ClusterOverview overview{view->cluster, view->self,   view->is_converged,
                             view->leader,  view->oldest, view->oldest_per_role};
    for (const ClusterMember& member : view->members) overview.members.push_back({member});
    overview.cluster_version = cluster::active_version();
    return overview;
  });
  router.add(endpoints::list_cluster_events, [&host](const PageQuery& query) -> Result<ClusterEventPage> {
    SHOAL_TRY(api, host.cluster());
    return api->events(query.after, query.limit);
  });
  router.add(endpoints::explain_member,
             [&host](const MemberPath& path, const Responder<MemberExplanation>& respond) {
               const Result<ClusterApi*> api = host.cluster();
               if (!api) return respond.fail(api.error());
               api.value()->explain(path.node, respond.callback());
             });
}

}  // namespace shoal::management
