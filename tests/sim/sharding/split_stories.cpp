// Stories and random runs of clusters whose journal settles splits and says who starts the cluster.

#include <algorithm>
#include <string>

#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {

namespace {

using Nodes = std::vector<std::size_t>;

// A settled cluster. The seed chooses the host that starts it, and so the coordinator.
struct Site {
  static Setup setup_for(std::size_t nodes, std::uint64_t seed, ShardingBug bug) {
    Setup setup = arbitrated(setup_of(nodes, Journal::shared, seed, bug));
    setup.world.seeds = 0;
    return setup;
  }
  Site(std::size_t nodes, std::uint64_t seed, ShardingBug bug) : hosts(setup_for(nodes, seed, bug)) {
    const std::size_t first = seed % nodes;
    world.start(first);
    world.run_for(1'000);
    settle("at first");
    world.run_for(3'000 + static_cast<std::int64_t>(seed * 137 % 1'000));
    hosts.reset_counts();
  }

  // Counts the shards of a type that are open, and may run turns, on these hosts.
  std::size_t served(const Nodes& side, std::uint32_t type) const {
    std::size_t count = 0;
    for (const std::size_t node : side) {
      if (!world.is_running(node) || (type == 0 && !hosts.has_lease(node))) continue;
      for (const auto& [key, shard] : hosts.shards(node))
        count += key.type.value == type && shard.is_open && !shard.is_closing ? 1U : 0U;
    }
    return count;
  }
  // Both times count from now.
  void expect_takeover(const Nodes& side, std::int64_t durable_ms, std::int64_t all_ms) {
    const std::int64_t end_ms = world.now_ms() + all_ms;
    hosts.expect(world.run_until(durable_ms, [&] { return served(side, 1) == 16; }),
                 "the side serves all durable shards in time");
    hosts.expect(world.run_until(end_ms - world.now_ms(), [&] { return served(side, 0) == 12; }),
                 "the side serves all other shards in time");
  }
  void expect_survivors(const Nodes& side) {
    world.run_for(5'000);
    for (std::size_t node = 0; node < world.nodes(); ++node) {
      const bool survives = std::ranges::count(side, node) > 0;
      hosts.expect(world.is_running(node) == survives,
                   "host " + std::to_string(node) + (survives ? " survives" : " exits"));
    }
  }
  void lose_journal(const Nodes& side) {
    for (const std::size_t node : side) hosts.machine(node).reaches_journal = false;
  }
  void repair(const Nodes& side) {
    for (const std::size_t node : side) hosts.machine(node) = {};
  }
  // Ends all faults, and restarts the hosts that exit, as a supervisor would.
  Outcome settle(const std::string& when = "after the fault") {
    world.heal();
    for (std::size_t node = 0; node < world.nodes(); ++node) repair({node});
    world.run_until(90'000, [&] {
      for (std::size_t node = 0; node < world.nodes(); ++node) {
        if (!world.is_running(node)) world.start(node);
      }
      return hosts.disorder().empty();
    });
    hosts.expect_settled(0, when);
    return hosts.outcome();
  }

  ShardingWorld hosts;
  World& world = hosts.world();
};

// rabbitmq/cluster-operator#1725
Outcome one_of_two_dies(std::uint64_t seed, ShardingBug bug) {
  Site site(2, seed, bug);
  const std::size_t dead = seed / 2 % 2;
  site.hosts.crash(dead);
  site.expect_takeover({1 - dead}, 9'000, 15'000);
  return site.settle();
}

Outcome a_host_goes_silent(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.world.pause(0, 16'000, seed % 2 == 0 ? ClockWhile::runs : ClockWhile::stands);
  site.world.cut_apart({0});
  site.expect_takeover({1, 2}, 3'000, 15'000);
  site.world.run_for(3'000);
  site.expect_survivors({1, 2});
  return site.settle();
}

Outcome the_majority_wins_a_split(std::uint64_t seed, ShardingBug bug) {
  Site site(5, seed, bug);
  const bool is_slow = seed % 3 == 0;
  for (std::size_t node = 0; is_slow && node < 5; ++node) site.hosts.machine(node).log_ms = 2'000;
  site.world.cut_apart({0, 1});
  site.expect_takeover({2, 3, 4}, is_slow ? 60'000 : 6'000, is_slow ? 80'000 : 17'000);
  site.expect_survivors({2, 3, 4});
  return site.settle();
}

Outcome only_the_minority_reaches_the_journal(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.lose_journal({1, 2});
  site.world.cut_apart({0});
  site.expect_takeover({0}, 15'000, 22'000);
  site.repair({1, 2});
  site.expect_survivors({0});
  return site.settle();
}

Outcome nobody_reaches_the_journal_in_a_split(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.lose_journal({0, 1, 2});
  site.world.cut_apart({0});
  site.world.run_for(seed % 2 == 0 ? 20'000 : 60'000);
  site.expect_survivors({0, 1, 2});
  site.hosts.expect(site.hosts.counts().opens == 0, "no shard moves");
  for (std::size_t node = 0; node < 3; ++node) {
    const auto issues = site.hosts.sharding(node).issues(site.world.clock_ms(node));
    using enum sharding::HealthIssue::Kind;
    site.hosts.expect(!issues.empty() && issues.front().kind == (node == 0 ? minority : no_coordinator),
                      "each host knows that it may have lost, but only the minority is unready");
  }
  site.repair({0, 1, 2});
  site.expect_takeover({1, 2}, 6'000, 15'000);
  site.expect_survivors({1, 2});
  return site.settle();
}

Outcome hosts_stop_while_the_journal_is_down(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.lose_journal({0, 1, 2});
  site.world.run_for(5'000);
  const Nodes stopped = seed / 3 % 2 == 0 ? Nodes{2} : Nodes{1, 2};
  for (const std::size_t node : stopped) site.world.leave(node);
  site.world.run_for(5'000);
  for (const std::size_t node : stopped) {
    if (site.world.is_running(node)) site.hosts.crash(node);
  }
  const auto may_have_lost = [&] {
    const auto issues = site.hosts.sharding(0).issues(site.world.clock_ms(0));
    return std::ranges::count(issues, sharding::HealthIssue::Kind::minority, &sharding::HealthIssue::kind) >
           0;
  };
  site.hosts.expect(!site.world.run_until(30'000, may_have_lost), "a host that has left is no rival");
  return site.settle();
}

Outcome the_journal_is_down_for_all(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.lose_journal({0, 1, 2});
  site.hosts.expect(!site.world.run_until(70'000,
                                          [&] {
                                            return site.served({0, 1, 2}, 0) != 12;
                                          }),
                    "the shards without a log keep running");
  site.repair({0, 1, 2});
  site.expect_survivors({0, 1, 2});
  site.hosts.expect(site.hosts.counts().opens == 0, "no shard moves");
  return site.settle();
}

// apache/pekko#578
Outcome one_is_dead_and_one_flaps(std::uint64_t seed, ShardingBug bug) {
  Site site(5, seed, bug);
  const Uid dead = site.hosts.uid(4);
  site.hosts.crash(4);
  for (int round = 0; round < 6; ++round) {
    site.world.pause(3, 6'000, ClockWhile::runs);
    site.world.run_for(9'000);
    site.hosts.expect(round == 0 || !site.hosts.sharding(0).member_list().is_living(dead),
                      "the dead host is downed");
  }
  site.expect_survivors({0, 1, 2, 3});
  return site.settle();
}

// akkadotnet/akka.net#1359
Outcome a_host_starts_where_it_reaches_no_member(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  site.world.cut_apart({0});
  site.world.restart(0);
  site.world.run_for(30'000);
  site.hosts.expect(!site.world.membership(0).is_member(), "it starts no second cluster");
  site.expect_survivors({0, 1, 2});
  return site.settle();
}

// akka/akka-core#18554
Outcome all_restart_together(std::uint64_t seed, ShardingBug bug) {
  Site site(3, seed, bug);
  const bool is_orderly = seed % 2 == 0;
  // In this time the log gets a checkpoint.
  if (seed % 3 == 0) site.world.run_for(300'000);
  for (std::size_t node = 0; node < 3; ++node) is_orderly ? site.world.leave(node) : site.hosts.crash(node);
  site.expect_survivors({});
  site.world.start_all();
  site.expect_takeover({0, 1, 2}, is_orderly ? 2'000 : 8'000, is_orderly ? 2'000 : 12'000);
  site.expect_survivors({0, 1, 2});
  return site.settle();
}

Outcome a_lossy_network_downs_nobody(std::uint64_t seed, ShardingBug bug) {
  Site site(5, seed, bug);
  site.world.network() = {.delay_min_ms = 1, .jitter_ms = 150, .loss = 0.15, .duplicate = 0.05};
  site.world.run_for(120'000);
  site.expect_survivors({0, 1, 2, 3, 4});
  site.world.network() = {};
  return site.settle();
}

void strike_site(Site& site, cluster::Random& random) {
  World& world = site.world;
  const std::size_t node =
      random.below(3) == 0 && world.running() > 0 ? site.hosts.coordinator() : random.below(world.nodes());
  const std::size_t other = (node + 1 + random.below(world.nodes() - 1)) % world.nodes();
  const auto length_ms = static_cast<std::int64_t>(random.below(20'000));
  if (!world.is_running(node)) return world.start(node);
  if (world.is_paused(node)) return;
  switch (random.below(11)) {
    case 0:
      return site.hosts.crash(node);
    case 1:
      return world.restart(node);
    case 2:
      return world.leave(node);
    case 3:
      return world.pause(node, length_ms, length_ms % 2 == 0 ? ClockWhile::runs : ClockWhile::stands);
    case 4:
      return world.cut_apart({node});
    case 5:
      return world.cut_apart({node, other});
    case 6:
      return world.cut(node, other);
    case 7:
      return site.lose_journal({node, other});
    case 8:
      site.hosts.machine(node).log_ms = 100 + length_ms / 5;
      return;
    case 9:
      return site.repair({node, other});
    default:
      return world.heal();
  }
}

Outcome splits_and_outages(std::uint64_t seed, ShardingBug bug) {
  cluster::Random random(seed);
  Site site(2 + random.below(4), seed, bug);
  for (int episode = 0; episode < 3 && site.hosts.outcome().breaches.empty(); ++episode) {
    for (std::uint64_t left = 1 + random.below(6); left > 0; --left) {
      strike_site(site, random);
      site.world.run_for(static_cast<std::int64_t>(random.below(random.below(2) == 0 ? 300 : 16'000)));
    }
    site.settle("after episode " + std::to_string(episode));
  }
  return site.hosts.outcome();
}

}  // namespace

const std::vector<ShardingScenario>& split_stories() {
  static const std::vector<ShardingScenario> all = {
      {"the_majority_wins_a_split", the_majority_wins_a_split},
      {"a_host_starts_where_it_reaches_no_member", a_host_starts_where_it_reaches_no_member},
      {"only_the_minority_reaches_the_journal", only_the_minority_reaches_the_journal},
      {"one_of_two_dies", one_of_two_dies},
      {"a_host_goes_silent", a_host_goes_silent},
      {"nobody_reaches_the_journal_in_a_split", nobody_reaches_the_journal_in_a_split},
      {"hosts_stop_while_the_journal_is_down", hosts_stop_while_the_journal_is_down},
      {"the_journal_is_down_for_all", the_journal_is_down_for_all},
      {"one_is_dead_and_one_flaps", one_is_dead_and_one_flaps},
      {"all_restart_together", all_restart_together},
      {"a_lossy_network_downs_nobody", a_lossy_network_downs_nobody},
  };
  return all;
}

const std::vector<ShardingScenario>& split_runs() {
  static const std::vector<ShardingScenario> all = {{"splits_and_outages", splits_and_outages}};
  return all;
}

}  // namespace shoal::sim::shards
