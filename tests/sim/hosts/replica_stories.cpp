// Stories of replicas. The seed chooses the delays, the lanes and the kind of log.

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {

namespace {

// The answers with the first change are still on their way when the second change is made.
void home_dies_with_an_uncommitted_change(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::string board = "board/a0";
  const std::size_t home = hosts.home_of(board, 0).value_or(0);
  for (const std::size_t other : hosts.serving()) hosts.delay_way(home, other, 500);
  const std::uint64_t committed = clients.ask(home, board, {});
  if (!clients.wait_until(5'000, [&] { return clients.outcome(committed) ? "" : "no reply"; })) return;
  hosts.host(home)->stall(Host::Part::lane_logs, 60'000);
  clients.ask(home, board, {});
  hosts.run_for(1'000);
  hosts.crash(home);
  hosts.heal();
  clients.check_in_quiet();
}

}  // namespace

const std::vector<Scenario>& replica_stories() {
  static const std::vector<Scenario> all = {{.name = "home_dies_with_an_uncommitted_change",
                                             .play = home_dies_with_an_uncommitted_change,
                                             .seeds = 6,
                                             .nodes = 3,
                                             .has_workers = true,
                                             .has_replicas = true}};
  return all;
}

}  // namespace shoal::sim::hosts
