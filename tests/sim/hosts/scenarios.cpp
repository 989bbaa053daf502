#include "tests/sim/hosts/scenarios.hpp"

#include <spdlog/spdlog.h>

namespace shoal::sim::hosts {

Outcome run(const Scenario& scenario, std::uint64_t seed, HostsBug bug, std::ostream* trace) {
  spdlog::set_level(trace == nullptr ? spdlog::level::off : spdlog::level::info);
  Plan plan;
  plan.seed = seed;
  plan.nodes = scenario.nodes == 0 ? 3 + seed / 2 % 3 : scenario.nodes;
  plan.log = seed % 2 == 0 ? LogKind::kafka : LogKind::file;
  if (!scenario.has_journal) plan.log = LogKind::none;
  if (scenario.nodes == 0 && seed % 5 == 0) plan.link_bytes_max = 300;
  if (scenario.nodes != 0)
    plan.lanes = {1, 2, 2 + seed / 2 % 2, 2, 1};  // so that each host gets a shard of each type
  plan.is_paced = seed % 8 != 0;
  plan.workload = scenario.workload;
  plan.replaces_module = scenario.replaces_module;
  plan.has_workers = scenario.has_workers;
  plan.has_replicas = scenario.has_replicas;
  plan.has_fragments = scenario.has_fragments;
  plan.handover_ms = scenario.handover_ms;
  plan.warms_up = scenario.warms_up && (scenario.nodes != 0 || seed / 3 % 2 == 1);
  if (scenario.nodes == 0 && plan.warms_up) plan.standbys = static_cast<std::uint8_t>((seed + 2) % 3);
  plan.is_large = scenario.has_stores && scenario.nodes == 0 && scenario.has_journal &&
                  bug == HostsBug::none && seed / 2 % 2 == 1;
  plan.bug = bug;
  plan.trace = trace;
  HostsWorld hosts(plan);
  Clients clients(hosts);
  if (!scenario.has_journal) hosts.oracle().let_records_repeat();
  scenario.play(hosts, clients);
  const MessageOracle& oracle = hosts.oracle();
  const std::uint64_t sent = plan.has_pipelines() ? hosts.pipelines()->oracle().size() : oracle.sent();
  return {oracle.breaches(),
          hosts.world().trace_hash(),
          sent,
          clients.answers(),
          oracle.lost(),
          hosts.lane_changes(),
          hosts.was_blocked(),
          hosts.replacements(),
          hosts.coverage()};
}

bool begin_with(std::size_t nodes, HostsWorld& hosts, Clients& clients) {
  for (std::size_t node = nodes; node > 0; --node) hosts.world().start(node - 1);
  hosts.run_for(2'000);
  return clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); });
}

}  // namespace shoal::sim::hosts
