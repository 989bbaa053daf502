// Stories of standbys, and of planned moves that warm up. The seed also chooses the affected host, so that
// the coordinator is among them in some runs.

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/sharding/sharding_scenarios.hpp"
#include "tests/sim/sharding/strategy_world.hpp"

namespace shoal::sim::shards {

namespace {

using sharding::Home;

// A settled cluster in which type 1 has a log. The hosts from `running` on have not started.
struct ReadingCluster {
  static constexpr sharding::TypeNumber logged{1};

  static Setup setup(std::size_t nodes, std::uint8_t standbys, std::uint64_t seed, ShardingBug bug) {
    Setup made = setup_of(nodes, Journal::shared, seed, bug);
    made.standbys = standbys;
    made.sharding.plan_interval_ms = 10'000;
    made.sharding.cooldown_ms = 30'000;
    return made;
  }
  ReadingCluster(const Setup& setup, std::size_t running) : cluster(setup) {
    for (std::size_t node = 0; node < running; ++node) world.start(node);
    world.run_for(15'000);
    cluster.expect_planned(60'000, "at first");
    for (std::size_t node = 0; node < world.nodes(); ++node) reading(node).log_ms = 3'000;
    hosts.reset_counts();
  }

  Reading& reading(std::size_t node) { return hosts.machine(node).reading; }
  const std::vector<Home>& homes() const { return cluster.table().find(logged)->homes; }
  std::int64_t owned_by(std::size_t node) const {
    return std::ranges::count(homes(), hosts.uid(node), [](const Home& home) { return home.owner.member; });
  }
  std::int64_t backed_by(std::size_t node) const {
    return std::ranges::count_if(homes(),
                                 [&](const Home& home) { return home.has_standby(hosts.uid(node)); });
  }
  bool is_warming_up() const {
    return std::ranges::any_of(homes(), [](const Home& home) { return home.warm_up.exists(); });
  }
  void await_warm_up() {
    hosts.expect(world.run_until(30'000, [&] { return is_warming_up(); }), "a warm-up begins");
  }
  bool warns(std::size_t node, sharding::HealthIssue::Kind kind) const {
    const auto warnings = hosts.sharding(node).warnings(world.clock_ms(node));
    return std::ranges::count(warnings, kind, &sharding::HealthIssue::kind) > 0;
  }
  // Returns a request to move a shard of another host to this one.
  sharding::MoveRequest move_to(std::size_t node) {
    const auto home =
        std::ranges::find_if(homes(), [&](const Home& one) { return one.owner.member != hosts.uid(node); });
    return {hosts.setup().types[1].name, static_cast<std::uint32_t>(home - homes().begin()),
            cluster.facts().name_of(hosts.uid(node))};
  }
  bool is_done(const sharding::MoveRequest& move) {
    return cluster.facts().name_of(homes()[move.shard].owner.member) == move.host;
  }
  Outcome end_warm() {
    cluster.expect_planned(90'000, "at the end");
    hosts.expect(hosts.counts().cold_opens == 0, "every shard opens on a host that has read its log");
    return cluster.outcome();
  }

  StrategyWorld cluster;
  ShardingWorld& hosts = cluster.hosts();
  World& world = cluster.world();
};

// restate#5150
Outcome a_dead_hosts_shards_go_to_their_standbys(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(4, 1, seed, bug), 4);
  const std::size_t dead = seed % 4;
  it.hosts.crash(dead);
  it.hosts.expect(it.world.run_until(20'000, [&] { return it.owned_by(dead) == 0; }), "its shards move");
  for (std::size_t node = 0; node < 4; ++node)
    it.hosts.expect(it.owned_by(node) <= 6, "they spread over the other hosts");
  return it.end_warm();
}

// Hosts 0 and 1 are in the first zone, 2 and 3 in the second, and so on.
Setup in_zones(Setup setup, std::size_t zoned) {
  for (std::size_t node = 0; node < zoned; ++node)
    setup.world.roles[node] = {"_zone_" + std::to_string(node / 2)};
  return setup;
}

void expect_zones(ReadingCluster& it, std::size_t wanted, const std::string& when) {
  const auto is_spread = [&](const Home& home) {
    std::set<std::size_t> zones;
    for (std::size_t node = 0; node < it.world.nodes(); ++node) {
      if (!it.world.is_running(node)) continue;
      if (home.owner.member == it.hosts.uid(node) || home.has_standby(it.hosts.uid(node)))
        zones.insert(node / 2);
    }
    return zones.size() == wanted && home.standbys.size() == it.hosts.setup().standbys;
  };
  it.hosts.expect(it.world.run_until(180'000, [&] { return std::ranges::all_of(it.homes(), is_spread); }),
                  "each shard's copies are spread over the zones " + when);
}

Outcome a_zone_is_lost(std::uint64_t seed, ShardingBug bug) {
  const auto standbys = static_cast<std::uint8_t>(1 + seed / 3 % 2);
  const auto too_few_zones = sharding::HealthIssue::Kind::too_few_zones;
  ReadingCluster it(in_zones(ReadingCluster::setup(6, standbys, seed, bug), 6), 6);
  expect_zones(it, standbys + 1U, "at first");
  it.world.run_for(10'000);
  it.hosts.expect(!it.warns(0, too_few_zones), "there is no warning");
  const std::size_t lost = seed % 3 * 2;
  it.hosts.crash(lost);
  it.hosts.crash(lost + 1);
  it.hosts.expect(it.world.run_until(20'000, [&] { return it.owned_by(lost) + it.owned_by(lost + 1) == 0; }),
                  "its shards move");
  expect_zones(it, 2, "after the loss");
  it.world.run_for(1'000);
  it.hosts.expect(it.warns((lost + 2) % 6, too_few_zones) == (standbys == 2),
                  "three copies need three zones");
  it.world.start(lost);
  it.world.start(lost + 1);
  it.world.run_for(20'000);
  it.cluster.expect_planned(90'000, "after its return");
  expect_zones(it, standbys + 1U, "after its return");
  return it.end_warm();
}

Outcome a_host_has_no_zone(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(in_zones(ReadingCluster::setup(3, 1, seed, bug), 2), 3);
  expect_zones(it, 2, "at first");
  it.hosts.expect(it.warns(0, sharding::HealthIssue::Kind::too_few_zones), "there is a warning");
  return it.end_warm();
}

Outcome hosts_join_and_leave_without_a_cold_start(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(4, static_cast<std::uint8_t>(seed % 3), seed, bug), 3);
  it.world.start(3);
  it.world.run_for(5'000);
  it.cluster.expect_planned(60'000, "after the join");
  it.hosts.expect(it.owned_by(3) == 4, "the new host gets its share");
  it.world.leave(seed % 4);
  it.hosts.expect(it.world.run_until(20'000, [&] { return !it.world.is_running(seed % 4); }),
                  "a host leaves");
  return it.end_warm();
}

Outcome standbys_survive_a_new_coordinator(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(4, 2, seed, bug), 4);
  const std::vector<Home> before = it.homes();
  const std::uint64_t epoch = it.cluster.table().version().epoch;
  it.hosts.fail_coordinator_log();
  static_cast<void>(it.cluster.await(sharding::PauseRequest{"", 1}));
  it.world.run_for(90'000);
  it.hosts.expect(it.cluster.table().version().epoch > epoch, "there is a new coordinator");
  it.hosts.expect(it.homes() == before, "no standby changes");
  return it.end_warm();
}

Outcome more_standbys_than_hosts(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 2, seed, bug), 2);
  it.hosts.expect(it.warns(0, sharding::HealthIssue::Kind::too_few_standbys), "the status says so");
  it.world.start(2);
  it.world.run_for(5'000);
  it.cluster.expect_planned(60'000, "after the join");
  it.hosts.expect(!it.warns(0, sharding::HealthIssue::Kind::too_few_standbys), "the warning ends");
  return it.end_warm();
}

Outcome a_standbys_disk_is_full(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 1, seed, bug), 3);
  const std::size_t full = seed % 3;
  it.reading(full).is_blocked = true;
  it.world.run_for(20'000);
  it.hosts.expect(it.warns(full, sharding::HealthIssue::Kind::standby_behind), "it is named");
  it.hosts.expect(it.backed_by(full) > 0, "it is not replaced at once");
  it.world.run_for(15'000);
  it.hosts.expect(it.backed_by(full) == 0, "other hosts replace it");
  it.hosts.reset_counts();
  it.world.run_for(200'000);
  it.hosts.expect(it.hosts.counts().updates == 2, "it is tried again only once, because its backoff doubles");
  it.hosts.expect(it.hosts.counts().closes == 0, "its own shards go on");
  it.reading(full).is_blocked = false;
  it.world.run_for(15'000);
  return it.end_warm();
}

Outcome the_new_home_fails_while_it_reads_ahead(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 0, seed, bug), 2);
  const std::vector<Home> before = it.homes();
  it.world.start(2);
  it.await_warm_up();
  it.world.run_for(1'000);
  it.reading(2).hangs = seed % 3 == 0;
  it.reading(2).is_blocked = seed % 3 == 1;
  if (seed % 3 == 2) it.hosts.crash(2);
  it.hosts.expect(it.world.run_until(15'000, [&] { return !it.is_warming_up(); }), "the moves are cancelled");
  it.hosts.expect(!it.world.run_until(50'000, [&] { return it.is_warming_up(); }),
                  "they are not retried soon");
  it.world.run_for(100'000);
  it.hosts.expect(std::ranges::equal(it.homes(), before, {}, &Home::owner, &Home::owner), "the shards stay");
  it.reading(2) = {};
  if (!it.world.is_running(2)) it.world.start(2);
  it.world.run_for(5'000);
  it.cluster.expect_planned(300'000, "after the repair");
  return it.end_warm();
}

Outcome a_slow_reader_gets_the_shard_when_it_is_warm(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 0, seed, bug), 3);
  const std::size_t slow = seed % 3;
  it.reading(slow).log_ms = 3 * it.hosts.setup().sharding.warm_up_ms;
  const sharding::MoveRequest move = it.move_to(slow);
  const std::int64_t end_ms = it.world.now_ms() + it.reading(slow).log_ms;
  const Result<sharding::Reply> reply = it.cluster.await(move);
  it.hosts.expect(reply && std::get<sharding::Explanation>(reply.value()).warming_up.has_value(),
                  "the reply shows the warm-up");
  it.world.run_for(end_ms - 5'000 - it.world.now_ms());
  it.hosts.expect(!it.is_done(move), "the shard keeps running meanwhile");
  it.hosts.expect(it.world.run_until(10'000, [&] { return it.is_done(move); }),
                  "it moves when the log is read");
  return it.cluster.outcome();
}

Outcome a_small_shard_hardly_waits(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 0, seed, bug), 3);
  it.reading(seed % 3).log_ms = 5;
  const sharding::MoveRequest move = it.move_to(seed % 3);
  const std::int64_t began_ms = it.world.now_ms();
  const Result<sharding::Reply> reply = it.cluster.await(move);
  it.hosts.expect(reply && std::get<sharding::Explanation>(reply.value()).home == move.host,
                  "the reply shows the new home");
  it.hosts.expect(it.world.now_ms() - began_ms <= 150, "the move begins soon");
  return it.end_warm();
}

Outcome a_manual_move_survives_a_new_coordinator(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 0, seed, bug), 3);
  it.reading(seed % 3).log_ms = 30'000;
  const sharding::MoveRequest move = it.move_to(seed % 3);
  static_cast<void>(it.cluster.await(move));
  it.hosts.fail_coordinator_log();
  it.world.run_for(45'000);
  it.hosts.expect(it.is_done(move), "the shard moves");
  return it.end_warm();
}

// The host gives up waiting as its grace time runs out, or the coordinator gives up on the readers.
Outcome a_host_leaves_although_nobody_can_read_ahead(std::uint64_t seed, ShardingBug bug) {
  ReadingCluster it(ReadingCluster::setup(3, 0, seed, bug), 3);
  for (std::size_t node = 0; node < 3; ++node) it.reading(node).hangs = true;
  const std::size_t leaving = seed % 3;
  it.world.leave(leaving);
  it.await_warm_up();
  const bool is_hurried = seed % 2 == 0;
  if (is_hurried) it.hosts.after(leaving, 1'000, [](sharding::Sharding& host) { host.end_warm_ups(); });
  it.hosts.expect(it.world.run_until(is_hurried ? 1'500 : 11'000, [&] { return it.owned_by(leaving) == 0; }),
                  "its shards move");
  it.hosts.expect(it.world.run_until(15'000, [&] { return !it.world.is_running(leaving); }), "it leaves");
  return it.cluster.outcome();
}

Outcome colocated_shards_stay_together(std::uint64_t seed, ShardingBug bug) {
  Setup setup = strategy_setup_of(4, Journal::shared, seed, bug);
  setup.standbys = 1;
  ReadingCluster it(setup, 3);
  static_cast<void>(
      it.cluster.await(sharding::PlanRequest{"follower", sharding::PlanRequest::Mode::use, "with:leader"}));
  it.cluster.expect_planned(120'000, "after co-locating");
  const auto are_apart = [&] {
    const auto owner_of = [](const Home& home) { return home.owner.member; };
    return !std::ranges::equal(it.homes(), it.cluster.table().find(sharding::TypeNumber{2})->homes, {},
                               owner_of, owner_of);
  };
  it.world.start(3);
  it.hosts.expect(!it.world.run_until(90'000, are_apart), "they rebalance together");
  it.hosts.crash(1 + seed % 3);
  it.hosts.expect(!it.world.run_until(60'000, are_apart), "they fail over together");
  return it.end_warm();
}

}  // namespace

const std::vector<ShardingScenario>& reader_stories() {
  static const std::vector<ShardingScenario> all = {
      {"a_dead_hosts_shards_go_to_their_standbys", a_dead_hosts_shards_go_to_their_standbys},
      {"a_zone_is_lost", a_zone_is_lost},
      {"a_host_has_no_zone", a_host_has_no_zone},
      {"hosts_join_and_leave_without_a_cold_start", hosts_join_and_leave_without_a_cold_start},
      {"standbys_survive_a_new_coordinator", standbys_survive_a_new_coordinator},
      {"more_standbys_than_hosts", more_standbys_than_hosts},
      {"a_standbys_disk_is_full", a_standbys_disk_is_full},
      {"the_new_home_fails_while_it_reads_ahead", the_new_home_fails_while_it_reads_ahead},
      {"a_slow_reader_gets_the_shard_when_it_is_warm", a_slow_reader_gets_the_shard_when_it_is_warm},
      {"a_small_shard_hardly_waits", a_small_shard_hardly_waits},
      {"a_manual_move_survives_a_new_coordinator", a_manual_move_survives_a_new_coordinator},
      {"a_host_leaves_although_nobody_can_read_ahead", a_host_leaves_although_nobody_can_read_ahead},
      {"colocated_shards_stay_together", colocated_shards_stay_together},
  };
  return all;
}

}  // namespace shoal::sim::shards
