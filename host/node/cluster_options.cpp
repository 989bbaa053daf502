#include "host/node/cluster_options.hpp"

#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/node/loopback_key.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::node {

namespace {

constexpr double percent = 100;

// If the two sides of a network partition applied different rules, both could survive. The timeouts may
// differ (see cluster::DowningTimeouts).
cluster::Settings downing_settings(const config::Cluster& config) {
  return {{"cluster.downing", config.downing},
          {"cluster.downing_role", config.downing_role},
          {"cluster.downing_quorum", std::to_string(config.downing_quorum)},
          {"cluster.downing_lone_oldest", config.downing_lone_oldest},
          {"cluster.downing_unstable", config.downing_unstable},
          {"cluster.downing_indirect_percent", std::to_string(config.downing_indirect_percent)}};
}

// Builds the rule from `downing_settings`, either this host's own or those that it adopts from the cluster.
cluster::DowningRule downing_of(const cluster::Settings& settings, std::uint32_t stable_after_ms) {
  std::map<std::string, std::string> values(settings.begin(), settings.end());
  const auto number = [&](const char* key) { return parse_number<std::uint32_t>(values[key]).value_or(0); };
  const std::string& name = values["cluster.downing"];
  cluster::DowningConfig made;
  made.is_by_journal = name == "journal";
  made.stable_after_ms = stable_after_ms;
  made.down_all_when_unstable = values["cluster.downing_unstable"] == "down-all";
  made.down_all_when_indirectly_connected = number("cluster.downing_indirect_percent") / percent;
  made.role = values["cluster.downing_role"];
  if (made.is_by_journal && made.role.empty()) made.role = journal_role;
  if (name == "static-quorum") return {made, cluster::static_quorum(number("cluster.downing_quorum"))};
  if (name == "keep-oldest")
    return {made, cluster::keep_oldest(values["cluster.downing_lone_oldest"] == "down")};
  return {made, name == "down-all" ? cluster::down_all() : cluster::keep_majority()};
}

cluster::MembershipConfig membership_of(const config::Cluster& config) {
  cluster::MembershipConfig made;
  made.join.seeds = config.seeds;
  made.join.seed_timeout_ms = config.seed_timeout_ms;
  made.join.give_up_after_ms = config.join_timeout_ms;
  if (config.downing == "journal") made.detector = cluster::eager_detector();
  made.members_min.all = config.members_min;
  for (const config::RoleMembers& role : config.role_members_min) {
    made.members_min.of_role[role.role] = role.members;
  }
  made.weakly_up_after_ms = config.weakly_up_after_ms;
  made.downing_settings = downing_settings(config);
  return made;
}

}  // namespace

Result<ClusterNodeOptions> options_of(const config::Config& config) {
  const config::Cluster from = resolved_cluster(config);
  ClusterNodeOptions options;
  options.cluster_name = from.name;
  options.bind = from.bind.empty() ? config::default_cluster_bind : from.bind;
  options.takes_any_port = from.bind.empty();
  options.advertise = from.advertise;
  options.spin_us = from.spin_us;
  options.name = config.node.name;
  options.roles = from.roles;
  if (needs_journal(config)) options.roles.emplace_back(journal_role);
  if (!config.node.zone.empty())
    options.roles.push_back(std::string(cluster::zone_role_prefix) + config.node.zone);
  if (!from.key_file.empty()) {
    auto own = transport::read_key_pair(from.key_file);
    if (!own) return error(ErrorCode::bad_config, "cluster.key_file: {}", own.error().message);
    options.security = transport::Security{std::move(own).value(), from.allow_list};
  } else {
    SHOAL_TRY(key, loopback_key(home_directory()));
    options.shared_key = std::move(key);
  }
  options.membership = membership_of(from);
  // A coordinator without a log and one with a log cannot take over from each other.
  constexpr const char* journal_setting = "whether the cluster has a journal";
  options.membership.settings = {{journal_setting, cluster_has_journal(config) ? "yes" : "no"},
                                 {"node.accept_modules", config.node.accept_modules ? "true" : "false"}};
  options.membership.advice[journal_setting] =
      "set journal.mode to \"on\" or \"gateway\" on all hosts, or to \"off\" on all; "
      "to add or remove the journal, stop all hosts first";
  options.membership.has_unique_name = config.node.is_name_configured;
  std::tie(options.membership.downing, options.strategy) =
      downing_of(options.membership.downing_settings, from.downing_stable_after_ms);
  if (needs_journal(config)) {
    options.membership.join.forming = cluster::Forming::by_ruling;
  } else if (cluster_has_journal(config)) {
    options.membership.join.forming = cluster::Forming::never;
    options.membership.downing_settings.clear();
    options.membership.adopt_downing = [timeout_ms = from.downing_stable_after_ms](const auto& settings) {
      return downing_of(settings, timeout_ms);
    };
  }
  return options;
}

}  // namespace shoal::node
