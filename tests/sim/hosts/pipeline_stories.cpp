// Stories of back-pressure. The seed chooses the lanes and the kind of log.

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {

namespace {

// There is one for the hosts of a story.
std::string durable_entity_at(const HostsWorld& hosts, std::size_t node) {
  const std::string beginning = type_names[1 + (hosts.plan().seed / 2 + node) % 2] + std::string("/a");
  std::uint32_t shard = 0;
  while (hosts.home_of(beginning + std::to_string(shard), node) != node) SHOAL_ASSERT(++shard < shard_count);
  return beginning + std::to_string(shard);
}

// The second stage is blocked and refuses the first, whose records wait. Then the receiver comes back, or
// its host dies. The handover timeout is long, so that the stalled receiver does not move meanwhile.
void receiver_away_for_long(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::string receiver = durable_entity_at(hosts, 2);
  hosts.host(2)->stall(Host::Part::lanes, 35'000);
  hosts.pipelines()->flood({durable_entity_at(hosts, 0), durable_entity_at(hosts, 1), receiver});
  const std::string name = "type " + receiver.substr(0, receiver.find('/')) + " shard " + receiver.back();
  const auto unnamed = [&] {
    const bool is_named = hosts.host(1)->stalled_tells().find(name + " has not") != std::string::npos;
    return is_named ? "" : "back-pressure: the sender does not name its receiver";
  };
  if (!clients.wait_until(33'000, unnamed)) return;
  clients.send_for(1'000);
  if (hosts.plan().seed % 4 > 1) hosts.crash(2);
  clients.check_in_quiet();
}

// The receiver's shard is taken by force while its lanes hang. They resume later, with stale messages.
void stalled_receiver_moves(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string receiver = durable_entity_at(hosts, 2);
  hosts.host(2)->stall(Host::Part::lanes, 12'000);
  hosts.pipelines()->flood({durable_entity_at(hosts, 0), durable_entity_at(hosts, 1), receiver});
  const auto unmoved = [&] { return hosts.home_of(receiver, 0) == 2 ? "a stalled shard does not move" : ""; };
  if (!clients.wait_until(10'000, unmoved)) return;
  clients.send_for(1'000);
  if (clients.wait_until(60'000, [&] { return hosts.disorder_of_shards(); })) clients.check_in_quiet();
}

// Each shard is blocked by its tells to the next one, which is blocked as well.
void blocked_shards_in_a_cycle(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::size_t length = 2 + hosts.plan().seed / 2 % 2;
  for (std::size_t node = 0; node < length; ++node) {
    const std::size_t next = (node + 1) % length;
    const std::string sender = durable_entity_at(hosts, node);
    hosts.break_way(node, next, 500);
    hosts.pipelines()->flood({sender, sender, durable_entity_at(hosts, next)});
  }
  clients.send_for(2'000);
  clients.check_in_quiet();
}

}  // namespace

const std::vector<Scenario>& pipeline_stories() {
  static const std::vector<Scenario> all = {
      {"receiver_away_for_long", receiver_away_for_long, 4, 3, true, Workload::floods, false, 60'000},
      {"blocked_shards_in_a_cycle", blocked_shards_in_a_cycle, 3, 3, true, Workload::floods},
      {"stalled_receiver_moves", stalled_receiver_moves, 4, 3, true, Workload::floods},
  };
  return all;
}

}  // namespace shoal::sim::hosts
