#include "host/features/cluster_admin/cluster_admin.hpp"

#include <fmt/core.h>
#include <cstddef>
#include <vector>

#include "host/features/cluster_admin/routes/cluster_routes.hpp"

namespace shoal::control {

namespace {

using management::Check;
using management::Severity;

management::Severity severity_of(sharding::HealthIssue::Kind kind) {
  using Kind = sharding::HealthIssue::Kind;
  switch (kind) {
    case Kind::journal_broken:
      return Severity::fatal;
    case Kind::not_joined:
    case Kind::join_pending:
    case Kind::minority:
    case Kind::type_rejected:
    case Kind::type_mismatch:
    case Kind::host_stalled:
    case Kind::sidelined:
      return Severity::unready;
    case Kind::no_coordinator:
    case Kind::no_table:
      return Severity::starting;
    default:
      return Severity::unhealthy;
  }
}

void add_standalone_warnings(const config::Config& config, std::vector<management::HealthIssue>& issues) {
  for (const config::EntityType& type : config.types) {
    if (type.standbys == 0) continue;
    issues.push_back(
        {.code = "too_few_standbys",
         .message = fmt::format("type {}: 0 of {} standbys are available", type.name, type.standbys),
         .cause = "this host is standalone",
         // A second standalone host would take the shards away from this one.
         .next_step = fmt::format(
             "form a cluster with cluster.bind and cluster.seeds, or remove types.{}.standbys", type.name),
         .type = type.name});
  }
}

// The issue has no text if this host is Up or WeaklyUp.
management::HealthIssue cluster_issue(node::ClusterNode* node) {
  if (node == nullptr) return {.code = "not_joined", .cause = joins_later};
  const auto view = node->view();
  if (view->is_up()) return {};
  if (view->self.status != "Joining") {
    return {.code = "shutting_down",
            .message = fmt::format("this host is leaving the cluster: its status is {}", view->self.status)};
  }
  if (view->members.empty())
    return {.code = "not_joined", .message = "this host is not a member yet", .cause = node->join_status()};
  return {.code = "not_joined",
          .message = "this host is joining",
          .cause =
              "it is waiting for the members to converge and, in a new cluster, for cluster.members_min and "
              "cluster.role_members_min"};
}

// A starting host waits for its initial shards, but not for those that are overdue or held by an unreachable
// member. One such shard would otherwise keep the host out of service.
Check check_sharding(const HostParts& host) {
  const auto view = host.sharding->view();
  Check check{"sharding"};
  bool awaits_shards = !host.health.has_been_ready();
  for (const sharding::HealthIssue& issue : view->issues) {
    using Kind = sharding::HealthIssue::Kind;
    check.add(severity_of(issue.kind), api_issue(issue));
    if (issue.kind == Kind::handover_overdue || issue.kind == Kind::home_unreachable) awaits_shards = false;
  }
  if (check.fails(Severity::starting)) return check;
  if (!host.loading.types().opens_types())
    return check.add(Severity::starting,
                     {.code = "no_table", .message = "this host is waiting for the table of homes"});
  for (const auto& type : host.types.all()) {
    if (type->is_local || host.lanes.is_withdrawn(*type)) continue;
    if (view->table->find(sharding::TypeNumber{type->number.value}) == nullptr)
      return check.add(Severity::starting, {.code = "no_home",
                                            .message = fmt::format("type {} has no homes yet", type->name),
                                            .type = type->name});
  }
  if (!view->is_settled)
    return check.add(Severity::starting,
                     {.code = "shards_opening", .message = "this host has not opened all its types yet"});
  if (const std::size_t coming = awaits_shards ? view->coming() : 0; coming > 0)
    check.add(Severity::starting,
              {.code = "shards_opening",
               .message = fmt::format("{} shards of this host are not open yet", coming)});
  else if (awaits_shards && view->awaits_planned_shards)
    check.add(Severity::starting,
              {.code = "shards_opening",
               .message = "this host is waiting for the shards that the coordinator plans for it"});
  return check;
}

}  // namespace

void add_cluster_admin(HostParts& host) {
  add_shard_routes(host.routes);
  add_strategy_routes(host.routes);
  add_cluster_routes(host.routes, host.find_cluster());
  add_akka_routes(host.routes, host.find_cluster());
  host.health.add_checks([&host](HostHealth::Checks& checks) {
    if (host.config.get()->cluster.is_on())
      checks.push_back(Check{"cluster"}.add(Severity::unready, cluster_issue(host.shards.node())));
    if (host.sharding != nullptr) checks.push_back(check_sharding(host));
  });
  host.health.add_warnings([&host](HostHealth::Issues& issues) {
    if (host.sharding == nullptr) return add_standalone_warnings(*host.config.get(), issues);
    const auto view = host.sharding->view();
    for (const sharding::HealthIssue& warning : view->warnings) issues.push_back(api_issue(warning));
  });
  host.health.add_status([&host](management::Status& status) {
    if (node::ClusterNode* node = host.shards.node()) status.cluster = node->status();
    status.sharding = host.shards.status();
  });
}

}  // namespace shoal::control
