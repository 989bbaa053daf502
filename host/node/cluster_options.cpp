#include "host/node/cluster_options.hpp"

#include <string>
#include <utility>

#include "host/config/type_settings.hpp"

namespace shoal::node {

namespace {

constexpr double percent = 100;

std::unique_ptr<const cluster::DowningStrategy> strategy_of(const config::Cluster& config) {
  if (config.downing == "static-quorum") return cluster::static_quorum(config.downing_quorum);
  if (config.downing == "keep-oldest") return cluster::keep_oldest(config.downing_lone_oldest == "down");
  if (config.downing == "down-all") return cluster::down_all();
  return cluster::keep_majority();
}

// If the two sides of a network partition applied different rules, both could survive.
cluster::Settings downing_settings(const config::Cluster& config) {
  return {{"cluster.downing", config.downing},
          {"cluster.downing_stable_after_ms", std::to_string(config.downing_stable_after_ms)},
          {"cluster.downing_role", config.downing_role},
          {"cluster.downing_quorum", std::to_string(config.downing_quorum)},
          {"cluster.downing_lone_oldest", config.downing_lone_oldest},
          {"cluster.downing_unstable", config.downing_unstable},
          {"cluster.downing_indirect_percent", std::to_string(config.downing_indirect_percent)}};
}

cluster::MembershipConfig membership_of(const config::Cluster& config, cluster::Settings settings) {
  cluster::MembershipConfig made;
  made.join.seeds = config.seeds;
  made.join.seed_timeout_ms = config.seed_timeout_ms;
  made.join.give_up_after_ms = config.join_timeout_ms;
  made.downing.stable_after_ms = config.downing_stable_after_ms;
  made.downing.down_all_when_unstable = config.downing_unstable == "down-all";
  made.downing.down_all_when_indirectly_connected = config.downing_indirect_percent / percent;
  made.downing.role = config.downing_role;
  made.members_min.all = config.members_min;
  for (const config::RoleMembers& role : config.role_members_min) {
    made.members_min.of_role[role.role] = role.members;
  }
  made.weakly_up_after_ms = config.weakly_up_after_ms;
  made.settings = std::move(settings);
  for (auto& setting : downing_settings(config)) made.settings.push_back(std::move(setting));
  return made;
}

}  // namespace

Result<ClusterNodeOptions> options_of(const config::Config& config, cluster::Settings settings) {
  const config::Cluster& from = config.cluster;
  ClusterNodeOptions options;
  options.cluster_name = from.name;
  options.bind = from.bind.empty() ? config::default_cluster_bind : from.bind;
  options.takes_any_port = from.bind.empty();
  options.advertise = from.advertise;
  options.spin_us = from.spin_us;
  options.name = config.node.name;
  options.roles = from.roles;
  if (needs_journal(config)) options.roles.emplace_back(journal_role);
  // A coordinator without a log and one with a log cannot take over from each other.
  settings.emplace_back("whether any types.NAME.durability is set", has_durable_types(config) ? "yes" : "no");
  if (!from.key_file.empty()) {
    auto own = transport::read_key_pair(from.key_file);
    if (!own) return error(ErrorCode::bad_config, "cluster.key_file: {}", own.error().message);
    options.security = transport::Security{std::move(own).value(), from.allow_list};
  }
  options.membership = membership_of(from, std::move(settings));
  options.strategy = strategy_of(from);
  return options;
}

}  // namespace shoal::node
