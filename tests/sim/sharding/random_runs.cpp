// Runs of episodes of faults. After each, all shards must settle.

#include "tests/sim/sharding/faults.hpp"
#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {

namespace {

template <Journal journal>
Outcome run_episodes(std::uint64_t seed, ShardingBug bug) {
  cluster::Random random(seed);
  Setup setup = with_long_timeouts(setup_of(3 + random.below(5), journal, seed, bug));
  setup.observes = seed % 3 == 0;
  setup.standbys = static_cast<std::uint8_t>(seed / 3 % 3);
  ShardingWorld hosts(setup);
  World& world = hosts.world();
  Faults faults(hosts, random);
  for (int episode = 0; episode < 4 && hosts.outcome().breaches.empty(); ++episode) {
    faults.begin_episode(episode);
    for (std::int64_t left = 1 + faults.draw(4); left > 0; --left) {
      faults.strike();
      world.run_for(faults.draw(2) == 0 ? faults.draw(300) : faults.draw(8'000));
    }
    if (faults.draw(4) == 0) world.run_for(45'000);
    faults.heal();
  }
  faults.start_ended();
  hosts.expect_settled(120'000, "at the end");
  world.network() = {};
  world.run_for(15'000);
  hosts.reset_counts();
  world.run_for(15'000);
  hosts.expect(hosts.counts().updates + hosts.counts().opens == 0, "a quiet cluster decides nothing");
  return hosts.outcome();
}

}  // namespace

const std::vector<ShardingScenario>& random_runs() {
  static const std::vector<ShardingScenario> all = {
      {"faults_with_a_journal", run_episodes<Journal::shared>},
      {"faults_without_a_journal", run_episodes<Journal::none>},
  };
  return all;
}

Outcome run_large_cluster(std::uint64_t seed) {
  Setup setup = setup_of(200, Journal::shared, seed, ShardingBug::none);
  setup.world.seeds = 2;
  setup.world.network = {.delay_min_ms = 1, .jitter_ms = 10, .loss = 0.002, .duplicate = 0.01};
  setup.types[0].shards = 500;
  setup.types[1].shards = 1'500;
  ShardingWorld hosts(setup);
  World& world = hosts.world();
  world.start_formed();
  hosts.expect_settled(30'000, "at first");
  hosts.crash(hosts.coordinator());
  hosts.crash(17);
  world.leave(99);
  world.cut_apart({150, 151, 152});
  hosts.expect_settled(120'000, "after two crashes, a leave and a split");
  world.heal();
  for (const std::size_t node : {17U, 99U, 150U}) world.start(node);
  hosts.expect_settled(60'000, "after three joins");
  return hosts.outcome();
}

}  // namespace shoal::sim::shards
