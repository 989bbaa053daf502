// The handlers for cluster membership.

#include "host/api/cluster.hpp"

#include "cluster/version.hpp"
#include "host/features/cluster_admin/routes/cluster_routes.hpp"

namespace shoal::management {

void add_cluster_routes(RouteTable& routes, const FindCluster& find_cluster) {
  routes.begin_section(Section::cluster);
  routes.add(endpoints::show_cluster, [find_cluster](Nothing) -> Result<ClusterOverview> {
    SHOAL_TRY(api, find_cluster());
    const auto view = api->view();
    ClusterOverview overview{view->cluster, view->self,   view->is_converged,
                             view->leader,  view->oldest, view->oldest_per_role};
    for (const ClusterMember& member : view->members) overview.members.push_back({member});
    overview.cluster_version = cluster::active_version();
    return overview;
  });
  routes.add(endpoints::list_cluster_events,
             [find_cluster](const PageQuery& query) -> Result<ClusterEventPage> {
               SHOAL_TRY(api, find_cluster());
               return api->events(query.after, query.limit);
             });
  routes.add(endpoints::explain_member,
             [find_cluster](const MemberPath& path, const Responder<MemberExplanation>& respond) {
               const Result<ClusterApi*> api = find_cluster();
               if (!api) return respond.fail(api.error());
               api.value()->explain(path.node, respond.callback());
             });
}

}  // namespace shoal::management
