// `shoal cluster`: members, membership events, joining and leaving.

#include <chrono>
#include <iostream>

#include "host/api/akka.hpp"
#include "host/api/health.hpp"
#include "host/command/application_calls.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/cluster_text.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/pages.hpp"

namespace shoal::command {
namespace {

constexpr std::chrono::milliseconds health_poll_interval{100};

// Returns the member list if the host and its cluster are healthy, and otherwise the reason.
Result<Frame> check_health(const Client& client) {
  SHOAL_TRY(reply, client.call(endpoints::show_cluster, {}));
  if (const std::string issue = cluster_issue(reply.value); !issue.empty())
    return error(ErrorCode::unavailable, issue);
  if (const auto healthy = client.call(endpoints::healthz, {}); !healthy)
    return error(healthy.error().code, "the host is unhealthy: {}", healthy.error().message);
  return client.in_format({members_text(reply.value)}, reply.json);
}

int wait_until_healthy(const Client& client) {
  using std::chrono::steady_clock;
  const process::StopSignals signals(host_was_silent);
  const auto deadline = steady_clock::now() + client.timeout;
  for (;;) {
    const auto health = check_health(client);
    if (health) {
      std::cout << health.value().page;
      return process::exit_ok;
    }
    if (steady_clock::now() < deadline && wait_for(health_poll_interval, signals) == WaitEnd::time) continue;
    report(health.error().message);
    return health.error().code == ErrorCode::unreachable ? process::exit_unreachable
                                                         : process::exit_unhealthy;
  }
}

std::string acknowledgement_text(const management::AkkaMessage& reply) { return cell(reply.message) + "\n"; }

void add_cluster_members(const Command& command) {
  auto& waits = command.state<bool>();
  command.flag("--exit-when-healthy", waits,
               "Wait up to --timeout until the host is healthy and the membership has converged");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.footer("Exit code 10 if --exit-when-healthy times out.");
  command.action([&] {
    return waits ? wait_until_healthy(client)
                 : client.print(endpoints::show_cluster, {}, members_text, watch);
  });
}

void add_cluster_join(const Command& command) {
  auto& request = command.state<management::JoinCluster>();
  command.option("address", request.address, "A member, or the host itself to form a new cluster")
      .required()
      .form("HOST:PORT");
  const Client& client = add_client(command);
  command.action([&] { return client.print(endpoints::join_cluster, request, acknowledgement_text); });
}

void add_member_change(const Command& command, const char* operation) {
  auto& request = command.state<management::ChangeMember>();
  request.operation = operation;
  command.option("node", request.node, "The member's name or address").required();
  const Client& client = add_client(command);
  command.action([&] { return client.print(endpoints::change_member, request, acknowledgement_text); });
}

void add_cluster_explain(const Command& command) {
  auto& member = command.state<management::MemberPath>();
  command.option("node", member.node, "The member's name or address").required();
  const Client& client = add_client(command);
  command.action([&] { return client.print(endpoints::explain_member, member, explanation_text); });
}

void add_cluster_events(const Command& command) {
  auto& query = command.state<management::PageQuery>();
  const Watch& follow = add_follow(command, query.limit);
  const Client& client = add_client(command);
  command.action([&] {
    return show_pages(client, endpoints::list_cluster_events, query, follow,
                      &management::ClusterEventPage::events, event_text);
  });
}

void add_raise_version(const Command& command) {
  auto& request = command.state<management::RaiseVersion>();
  command.number("version", request.version, {1}, "The cluster version to activate").required();
  command.flag("--dry-run", request.dry_run, "Only check that all members support it");
  const Client& client = add_client(command, apply_timeout);
  command.footer("This cannot be undone: hosts can no longer run a release that lacks the version.");
  command.action([&, command] {
    request.author = author_of(command.process());
    return client.print(endpoints::raise_version, request, [&](const management::ApplicationPlan& plan) {
      const bool is_pending = request.dry_run && plan.to_revision != plan.from_revision;
      return fmt::format("cluster version {} {}\n", request.version,
                         is_pending ? "can be activated: repeat the command without --dry-run" : "is active");
    });
  });
}

}  // namespace

void add_cluster_commands(const Command& root) {
  const Command group = root.group("cluster", "Inspect and change the cluster's membership");
  add_cluster_members(group.add("members", "List the members as one host sees them"));
  add_cluster_join(group.add("join", "Tell a host to join the cluster of another"));
  add_member_change(group.add("leave", "Tell a member to leave the cluster and exit"), "leave");
  add_member_change(group.add("down", "Mark a member that will not return as down"), "down");
  add_cluster_explain(group.add("explain", "Explain a member's state"));
  add_cluster_events(group.add("events", "Show recent membership events"));
  add_raise_version(
      group.add("raise-version", "Finish an upgrade of Shoal, on a cluster or a standalone host"));
}

}  // namespace shoal::command
