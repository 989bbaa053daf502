// Stories of hosts that run but cannot serve their shards, and of broken links. The seed also chooses the
// affected hosts, so that the coordinator is among them in some runs.

#include <algorithm>
#include <string>

#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {

namespace {

using sharding::Stall;
using IssueKind = sharding::HealthIssue::Kind;

// A settled cluster whose coordinator is host 0.
struct Ward {
  static constexpr sharding::TypeNumber logged{1};

  static Setup observing(Setup setup) {
    setup.observes = true;
    return setup.sharding.has_journal ? arbitrated(setup) : setup;
  }
  explicit Ward(const Setup& setup) : hosts(observing(setup)) {
    for (std::size_t node = 0; node < world.nodes(); ++node) world.start(node);
    hosts.expect_settled(30'000, "at first");
    world.run_for(3'000);
    hosts.oracle().forget_faults();
    hosts.reset_counts();
  }

  Ailments& ailments(std::size_t node) { return hosts.machine(node).ailments; }
  // Returns the durable shards that are open on the host.
  std::vector<ShardKey> served(std::size_t node) const {
    std::vector<ShardKey> keys;
    for (const auto& [key, shard] : hosts.shards(node)) {
      if (key.type == logged && shard.is_open && !shard.is_closing) keys.push_back(key);
    }
    return keys;
  }
  std::size_t served_by_others(std::size_t node) const {
    std::size_t count = 0;
    for (std::size_t other = 0; other < world.nodes(); ++other)
      count += other == node ? 0 : served(other).size();
    return count;
  }
  bool says(std::size_t node, IssueKind kind) const {
    const auto issues = hosts.sharding(node).issues(world.clock_ms(node));
    return std::ranges::count(issues, kind, &sharding::HealthIssue::kind) > 0;
  }
  void cut_link(std::size_t one, std::size_t other) {
    world.cut(one, other);
    world.cut(other, one);
  }
  void expect_calm(std::int64_t for_ms) {
    const std::uint64_t epoch = hosts.sharding(hosts.coordinator()).table().version().epoch;
    hosts.reset_counts();
    world.run_for(for_ms);
    hosts.expect(hosts.counts().updates == 0, "nothing moves any more");
    hosts.expect(hosts.sharding(hosts.coordinator()).table().version().epoch == epoch,
                 "the coordinator stays");
  }
  Outcome heal(std::int64_t within_ms = 30'000) {
    world.heal();
    for (std::size_t node = 0; node < world.nodes(); ++node) hosts.machine(node) = {};
    hosts.expect_settled(within_ms, "after the fault has ended");
    return hosts.outcome();
  }

  ShardingWorld hosts;
  World& world = hosts.world();
};

// dapr#1070, camunda#3211
Outcome one_host_loses_the_journal(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  const std::size_t sick = seed % 3;
  ward.hosts.machine(sick) = {.log_ms = 80'000, .is_stuck = true, .ailments = {.journal_is_silent = true}};
  ward.world.run_for(9'000);
  ward.hosts.expect(ward.hosts.counts().closes == 0, "nothing moves before the timeout");
  ward.world.run_for(sick == 0 ? 11'000 : 5'000);
  ward.hosts.expect(ward.served_by_others(sick) == 16, "the others take its durable shards");
  ward.hosts.expect(ward.says(sick, IssueKind::host_stalled), "it says why");
  ward.expect_calm(50'000);
  return ward.heal();
}

// The host looks healthy whenever it has no shards.
Outcome one_host_keeps_failing_to_fetch(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  const std::size_t sick = seed % 3;
  ward.ailments(sick).shards_wait_for = Stall::source;
  for (const std::int64_t probation_ms : {10'000, 40'000, 160'000}) {
    ward.hosts.expect(
        ward.world.run_until(13'000,
                             [&] { return ward.served_by_others(sick) == 16 && ward.served(sick).empty(); }),
        "the others take its durable shards");
    if (probation_ms == 40'000) ward.hosts.fail_coordinator_log();
    const auto has_shards = [&] { return !ward.served(sick).empty(); };
    ward.hosts.expect(!ward.world.run_until(probation_ms - 1'000, has_shards), "its probation grows");
    ward.hosts.expect(ward.world.run_until(15'000, has_shards), "it gets another chance");
  }
  return ward.heal();
}

// The hosts notice the outage and its end seconds apart, and one of them is idle. The coordinator's log keeps
// working, as a file log would.
Outcome kafka_is_down_for_all(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  const Stall stall = seed % 2 == 0 ? Stall::journal : Stall::source;
  for (std::size_t index = 0; index < 3; ++index) {
    ward.ailments((seed + index) % 3) = {stall == Stall::journal, stall == Stall::source,
                                         index < 2 ? stall : Stall::none};
    ward.world.run_for(2'000);
  }
  ward.world.run_for(60'000);
  const bool is_named = ward.says(seed % 3, IssueKind::shards_stalled);
  for (std::size_t node = 0; node < 3; ++node) {
    ward.ailments(node) = {};
    ward.world.run_for(4'000);
  }
  ward.world.run_for(20'000);
  ward.hosts.expect(ward.hosts.counts().closes == 0, "no shard moves while Kafka is down for all");
  ward.hosts.expect(is_named, "the stalled shards are named");
  return ward.heal();
}

// The probes succeed and only one host has work, so only the coordinator's log shows that all are affected.
Outcome the_journal_is_slow_for_all(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  for (std::size_t node = 0; node < 3; ++node) ward.hosts.machine(node).log_ms = 6'000;
  ward.hosts.claim_from_outside(ward.served(0).front());
  ward.world.run_for(12'000);
  ward.ailments(2).shards_wait_for = Stall::journal;
  const std::vector<ShardKey> before = ward.served(2);
  ward.world.run_for(12'000);
  for (std::size_t node = 0; node < 3; ++node) ward.hosts.machine(node).log_ms = 10;
  ward.world.run_for(2'000);
  ward.ailments(2) = {};
  ward.hosts.expect(!ward.world.run_until(30'000, [&] { return ward.served(2) != before; }),
                    "its shards stay");
  return ward.heal();
}

Outcome a_turn_hangs_its_lane(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  const std::size_t sick = seed % 3;
  const ShardKey culprit = ward.served(sick).front();
  for (std::size_t node = 0; node < 3; ++node) ward.ailments(node).hanging = culprit;
  ward.hosts.machine(sick).is_stuck = true;
  ward.world.run_for(14'000);
  ward.hosts.expect(ward.served(sick) == std::vector{culprit}, "the shard that hangs stays");
  ward.hosts.expect(ward.served_by_others(sick) == 15, "the host's other durable shards move");
  ward.expect_calm(70'000);
  return ward.heal();
}

// A third host returns, and should get shards of the other two.
template <Journal journal>
Outcome a_move_meets_a_hanging_call(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, journal, seed, bug));
  const auto plain_shards = [&](std::size_t node) {
    return std::ranges::count_if(ward.hosts.shards(node), [](const auto& each) {
      return each.first.type != Ward::logged && each.second.is_open && !each.second.is_closing;
    });
  };
  ward.hosts.offer(2, 0);
  ward.world.run_for(10'000);
  ward.hosts.expect(plain_shards(0) + plain_shards(1) == 12, "two hosts have all shards");
  ward.ailments(0).calls_hang = ward.ailments(1).calls_hang = true;
  ward.world.run_for(1'000 + static_cast<std::int64_t>(seed % 8) * 1'000);
  ward.hosts.offer(2, ward.hosts.setup().types.size());
  ward.hosts.expect(!ward.world.run_until(60'000, [&] { return plain_shards(0) + plain_shards(1) != 12; }),
                    "no shard with a hanging call closes");
  for (const sharding::Home& home : ward.hosts.sharding(0).table().find(sharding::TypeNumber{0})->homes)
    ward.hosts.expect(!home.former.exists(), "every move has been called off");
  ward.ailments(0) = ward.ailments(1) = {};
  ward.world.run_for(ward.hosts.setup().sharding.cooldown_ms);
  return ward.heal();
}

Outcome a_type_keeps_crashing_one_host(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  const std::size_t sick = seed % 3;
  ward.ailments(sick).crashes = true;
  ward.hosts.offer_again(sick);
  ward.world.run_for(10'000);
  ward.hosts.expect(ward.served_by_others(sick) == 16, "the others take its shards");
  ward.expect_calm(20'000);
  ward.ailments(sick) = {};
  ward.hosts.offer_again(sick);
  return ward.heal();
}

Outcome a_shard_fails_to_open(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(4, Journal::shared, seed, bug));
  const std::size_t sick = seed % 3;
  const bool fails_everywhere = seed % 2 == 0;
  const ShardKey key = ward.served(sick).front();
  for (std::size_t node = 0; node < 4; ++node) {
    if (fails_everywhere || node == sick) ward.ailments(node).unopenable = key;
  }
  ward.hosts.claim_from_outside(key);
  ward.world.run_for(13'000);
  const auto owner = [&] { return ward.hosts.sharding(3).table().find(key)->owner.member; };
  const Uid second = owner();
  ward.hosts.expect(second != ward.hosts.uid(sick), "another host tries to open it");
  ward.hosts.expect(ward.served(sick).size() == 3, "the shards that run stay");
  if (fails_everywhere) {
    ward.hosts.expect(!ward.world.run_until(90'000, [&] { return owner() != second; }),
                      "no third host tries");
  } else {
    ward.hosts.expect(ward.served_by_others(sick) == 13, "it opens there");
  }
  return ward.heal(90'000);  // the balance may have to wait for the next periodic plan
}

// atlasdb#1686, cockroach#49220
template <Journal journal>
Outcome a_link_stays_broken(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, journal, seed, bug));
  std::size_t keeps = seed % 3;
  std::size_t yields = (seed + 1) % 3;
  ward.world.cut(keeps, yields);
  if (seed % 2 == 1) ward.world.cut(yields, keeps);
  ward.world.run_for(15'000);
  if (ward.says(keeps, IssueKind::sidelined)) std::swap(keeps, yields);
  ward.hosts.expect(ward.says(yields, IssueKind::sidelined) && ward.says(keeps, IssueKind::link_broken),
                    "both ends name the link, and one is sidelined");
  ward.hosts.expect(ward.hosts.shards(keeps).size() + ward.hosts.shards((seed + 2) % 3).size() ==
                        ward.hosts.sharding(keeps).table().shard_count(),
                    "the other two have all shards");
  ward.expect_calm(60'000);
  return ward.heal();
}

// Members of a large cluster ping each other only in turn.
Outcome a_link_breaks_in_a_large_cluster(std::uint64_t seed, ShardingBug bug) {
  constexpr std::size_t nodes = 10;
  Ward ward(setup_of(nodes, Journal::shared, seed, bug));
  ward.expect_calm(10'000);
  const std::size_t one = seed % nodes;
  const std::size_t other = (seed + 3) % nodes;
  ward.world.cut(one, other);
  ward.world.run_for(17'000);
  for (std::size_t node = 0; node < nodes; ++node) {
    ward.hosts.expect(node == one || node == other || !ward.says(node, IssueKind::sidelined),
                      "no other host is sidelined");
  }
  ward.hosts.expect(ward.says(one, IssueKind::sidelined) != ward.says(other, IssueKind::sidelined),
                    "one end is sidelined");
  return ward.heal();
}

Outcome one_host_has_two_broken_links(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(5, Journal::shared, seed, bug));
  const std::size_t sick = seed % 5;
  for (const std::size_t distance : {1U, 2U}) ward.cut_link(sick, (sick + distance) % 5);
  ward.world.run_for(15'000);
  for (std::size_t node = 0; node < 5; ++node)
    ward.hosts.expect(ward.says(node, IssueKind::sidelined) == (node == sick), "only that host is sidelined");
  ward.hosts.expect(ward.served_by_others(sick) == 16, "the others have its shards");
  return ward.heal();
}

Outcome no_host_reaches_all_others(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(4, Journal::shared, seed, bug));
  ward.cut_link(0, 1);
  ward.cut_link(2, 3);
  ward.world.run_for(30'000);
  std::size_t served = 0;
  for (const std::size_t node : {0U, 2U}) {
    const bool yields = ward.says(node, IssueKind::sidelined);
    ward.hosts.expect(yields != ward.says(node + 1, IssueKind::sidelined),
                      "one end of each link is sidelined");
    served += ward.served(yields ? node + 1 : node).size();
  }
  ward.hosts.expect(served == 16, "the other ends have all durable shards");
  ward.expect_calm(60'000);
  return ward.heal();
}

// orleans#2916. Of two hosts, the coordinator is taken to be right.
template <std::size_t count>
Outcome a_clock_is_skewed(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(count, Journal::shared, seed, bug));
  const std::size_t blamed = count == 2 ? 1 : seed % count;
  ward.hosts.machine(seed % count).clock_ahead_ms = 4'000;
  ward.expect_calm(15'000);
  ward.hosts.machine(seed % count).clock_ahead_ms = 7'000;
  ward.world.run_for(15'000);
  for (std::size_t node = 0; node < count; ++node)
    ward.hosts.expect(ward.says(node, IssueKind::clock_skew), "every member reports the clock");
  ward.hosts.expect(ward.hosts.shards(blamed).empty() && ward.served_by_others(blamed) == 16,
                    "the others have its shards");
  ward.expect_calm(30'000);
  return ward.heal();
}

Outcome all_clocks_are_set_together(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  for (std::size_t node = 0; node < 3; ++node) ward.hosts.machine(node).clock_ahead_ms = 60'000;
  ward.expect_calm(15'000);
  return ward.heal();
}

Outcome short_faults_move_nothing(std::uint64_t seed, ShardingBug bug) {
  Ward ward(setup_of(3, Journal::shared, seed, bug));
  for (int round = 0; round < 4; ++round) {
    ward.cut_link(1, 2);
    ward.ailments(seed % 3).shards_wait_for = Stall::journal;
    ward.world.run_for(3'000);
    ward.world.heal();
    ward.world.run_for(6'000);
    ward.ailments(seed % 3) = {};
    ward.world.run_for(1'000);
  }
  ward.hosts.expect(ward.hosts.counts().closes == 0, "no shard moves");
  return ward.heal();
}

}  // namespace

const std::vector<ShardingScenario>& stall_stories() {
  static const std::vector<ShardingScenario> all = {
      {"kafka_is_down_for_all", kafka_is_down_for_all},
      {"the_journal_is_slow_for_all", the_journal_is_slow_for_all},
      {"one_host_loses_the_journal", one_host_loses_the_journal},
      {"one_host_keeps_failing_to_fetch", one_host_keeps_failing_to_fetch},
      {"a_turn_hangs_its_lane", a_turn_hangs_its_lane},
      {"a_move_meets_a_hanging_call_with_a_journal", a_move_meets_a_hanging_call<Journal::shared>},
      {"a_move_meets_a_hanging_call_without_a_journal", a_move_meets_a_hanging_call<Journal::none>},
      {"a_type_keeps_crashing_one_host", a_type_keeps_crashing_one_host},
      {"a_shard_fails_to_open", a_shard_fails_to_open},
      {"a_link_stays_broken_with_a_journal", a_link_stays_broken<Journal::shared>},
      {"a_link_stays_broken_without_a_journal", a_link_stays_broken<Journal::none>},
      {"a_link_breaks_in_a_large_cluster", a_link_breaks_in_a_large_cluster},
      {"one_host_has_two_broken_links", one_host_has_two_broken_links},
      {"no_host_reaches_all_others", no_host_reaches_all_others},
      {"one_of_two_clocks_is_skewed", a_clock_is_skewed<2>},
      {"one_of_three_clocks_is_skewed", a_clock_is_skewed<3>},
      {"all_clocks_are_set_together", all_clocks_are_set_together},
      {"short_faults_move_nothing", short_faults_move_nothing},
  };
  return all;
}

}  // namespace shoal::sim::shards
