// Each story names where it happened to somebody else, if it did.

#include <algorithm>
#include <string>

#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {

namespace {

constexpr sharding::TypeNumber plain{0};
constexpr sharding::TypeNumber durable{1};

// Half of the seeds have a journal.
Journal journal_of(std::uint64_t seed) { return seed % 2 == 1 ? Journal::shared : Journal::none; }

// The first so many hosts form a cluster. Host 0 is its coordinator.
void form(ShardingWorld& hosts, std::size_t count) {
  for (std::size_t node = 0; node < count; ++node) hosts.world().start(node);
  hosts.expect_settled(30'000, "at first");
  hosts.expect(hosts.coordinator() == 0, "the oldest member is the coordinator");
  hosts.oracle().forget_faults();
  hosts.reset_counts();
}

std::size_t open_shards(ShardingWorld& hosts, sharding::TypeNumber type, std::vector<std::size_t> nodes) {
  std::size_t count = 0;
  for (const std::size_t node : nodes) {
    for (const auto& [key, shard] : hosts.shards(node)) {
      if (key.type == type && shard.is_open && !shard.is_closing) ++count;
    }
  }
  return count;
}

bool has_issue(ShardingWorld& hosts, std::size_t node, const std::string& words) {
  return std::ranges::any_of(
      hosts.sharding(node).issues(hosts.world().clock_ms(node)),
      [&](const auto& issue) { return issue.message.find(words) != std::string::npos; });
}

void await_close(ShardingWorld& hosts) {
  hosts.expect(hosts.world().run_until(20'000, [&] { return hosts.counts().closes > 0; }), "a move begins");
}

Outcome a_host_joins_and_one_leaves(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(4, journal_of(seed), seed, bug));
  form(hosts, 3);
  hosts.world().start(3);
  hosts.expect_settled(10'000, "after a join");
  hosts.expect(hosts.counts().closes == hosts.shards(3).size(), "only the new host's shards move");
  hosts.expect(hosts.counts().handovers == 3, "each shard without a log goes on where it ended");
  const std::size_t given = hosts.shards(3).size();
  hosts.reset_counts();
  hosts.world().leave(3);
  hosts.expect_settled(5'000, "after a leave");
  hosts.expect(hosts.counts().opens == given, "only the leaving host's shards move");
  return hosts.outcome();
}

Outcome a_host_dies(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  const std::size_t dead = seed % 2 == 0 ? 0 : 2;
  const std::vector<std::size_t> living = {1, 2 - dead};
  hosts.crash(dead);
  hosts.world().run_until(20'000, [&] { return hosts.world().is_seen_gone_by_all(dead); });
  hosts.world().run_for(500);
  hosts.expect(open_shards(hosts, durable, living) == 16, "shards with a log do not wait for a downing");
  hosts.expect(has_issue(hosts, 1, "is unreachable"), "the other shards are named");
  hosts.world().run_for(35'000);
  hosts.expect(open_shards(hosts, plain, living) == 8, "shards without a log wait for the margin");
  hosts.expect_settled(15'000, "after the margin");
  return hosts.outcome();
}

// akka-core#28093
Outcome an_old_coordinator_writes_late(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(4, Journal::shared, seed, bug));
  form(hosts, 4);
  hosts.machine(0).log_ms = 10'000;
  hosts.world().leave(3);
  hosts.world().run_for(1'000);
  hosts.machine(0).log_ms = 10;
  hosts.world().run_for(5'000);
  hosts.world().cut_apart({0});
  hosts.world().run_for(2'000);
  hosts.world().heal();
  hosts.expect(hosts.sharding(2).coordinator() != hosts.uid(0),
               "the next member takes over from a silent one");
  hosts.world().run_for(15'000);
  hosts.expect(hosts.counts().void_appends == 1, "the late append is void");
  hosts.expect_settled(10'000, "after the late append");
  return hosts.outcome();
}

Outcome a_coordinator_is_fenced_unawares(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  hosts.fail_coordinator_log();
  hosts.world().leave(2);
  hosts.expect_settled(10'000, "after the log was lost");
  hosts.expect(hosts.counts().void_appends == 1, "the append is void");
  return hosts.outcome();
}

// akka.net#7500
Outcome one_message_of_a_move_is_lost(std::uint64_t seed, ShardingBug bug) {
  Outcome outcome;
  for (std::uint64_t lost = 0, sent = 1; lost < sent && outcome.breaches.empty(); ++lost) {
    Setup setup = setup_of(3, journal_of(seed), seed, bug);
    for (sharding::TypeSpec& type : setup.types) type.shards = 3;
    ShardingWorld hosts(setup);
    form(hosts, 3);
    hosts.lose_message(lost);
    hosts.world().leave(2);
    hosts.expect_settled(6'000, "after message " + std::to_string(lost) + " was lost");
    if (lost == 0) sent = hosts.counts().messages;
    outcome = hosts.outcome();
  }
  return outcome;
}

// akka-core#32976
Outcome a_shard_comes_back_while_it_closes(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(2, journal_of(seed), seed, bug));
  form(hosts, 1);
  hosts.machine(0).close_ms = 4'000;
  hosts.world().start(1);
  await_close(hosts);
  hosts.world().leave(1);
  hosts.expect_settled(12'000, "after the new home has left");
  hosts.expect(hosts.counts().opens == hosts.counts().closes, "each shard opens once, after it has closed");
  return hosts.outcome();
}

// akka-core#29034
Outcome a_host_is_back_while_a_move_waits_for_it(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, journal_of(seed), seed, bug));
  form(hosts, 3);
  hosts.machine(2).is_stuck = true;
  hosts.world().leave(2);
  await_close(hosts);
  hosts.machine(2).is_stuck = false;
  hosts.crash(2);
  hosts.world().start(2);
  hosts.expect_settled(9'000, "long before any time limit");
  return hosts.outcome();
}

// akka-core#30362
Outcome two_hosts_leave_with_the_coordinator(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(4, journal_of(seed), seed, bug));
  form(hosts, 4);
  hosts.machine(0).close_ms = hosts.machine(1).close_ms = 1'000;
  hosts.world().leave(0);
  hosts.world().run_for(static_cast<std::int64_t>(seed * 37 % 400));
  hosts.world().leave(1);
  hosts.expect_settled(8'000, "after two have left");
  hosts.expect(hosts.world().running() == 2, "two hosts stay");
  return hosts.outcome();
}

// Its shards close before, while or after the next member hears that it leaves.
Outcome the_coordinator_leaves(std::uint64_t seed, ShardingBug bug) {
  Outcome outcome;
  for (std::int64_t close_ms = 1; close_ms <= 64 && outcome.breaches.empty(); close_ms *= 2) {
    ShardingWorld hosts(setup_of(3, journal_of(seed), seed, bug));
    form(hosts, 3);
    hosts.machine(0).close_ms = close_ms;
    hosts.world().leave(0);
    hosts.expect_settled(5'000, "after the coordinator has left");
    hosts.expect(hosts.counts().handovers == 4, "each shard without a log goes on where it ended");
    outcome = hosts.outcome();
  }
  return outcome;
}

Outcome the_coordinator_leaves_while_a_member_is_unreachable(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(4, journal_of(seed), seed, bug));
  form(hosts, 4);
  hosts.crash(3);
  hosts.world().run_until(20'000, [&] { return hosts.world().is_seen_gone_by_all(3); });
  hosts.machine(0).close_ms = 1'000;
  hosts.world().leave(0);
  hosts.world().run_for(5'000);
  hosts.expect(hosts.counts().handovers == 3, "its shards move without waiting for a downing");
  hosts.expect_settled(70'000, "after the downing");
  return hosts.outcome();
}

// The new member needs the table from the one that leaves, at whatever point of its join that is.
Outcome the_coordinator_leaves_while_its_only_heir_joins(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(2, journal_of(seed), seed, bug));
  form(hosts, 1);
  hosts.world().start(1);
  hosts.world().run_until(20'000, [&] { return hosts.world().membership(0).table().members().size() == 2; });
  hosts.world().run_for(static_cast<std::int64_t>(seed / 2 % 8));
  hosts.world().leave(0);
  hosts.expect_settled(8'000, "after it has left");
  hosts.expect(hosts.counts().handovers == 12, "each shard without a log goes on where it ended");
  return hosts.outcome();
}

// akka.net#8583
Outcome the_coordinator_moves_and_its_host_stays(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  hosts.world().cut(0, 1);
  hosts.world().run_for(7'000);
  hosts.world().heal();
  hosts.world().run_for(2'000);
  hosts.expect_settled(20'000, "after the coordinator has moved");
  hosts.expect(hosts.sharding(2).table().version().epoch > 1, "another epoch has begun");
  hosts.expect(hosts.counts().closes == 0, "no shard closes");
  return hosts.outcome();
}

// restate#2655
Outcome an_isolated_host_returns(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  const std::size_t own = open_shards(hosts, durable, {0});
  hosts.world().cut_apart({0});
  hosts.world().run_for(14'000);
  hosts.expect(open_shards(hosts, durable, {1, 2}) == 16, "the majority has all shards with a log");
  hosts.expect(has_issue(hosts, 0, "losing side"), "the isolated host says why nothing moves");
  hosts.world().heal();
  hosts.expect_settled(15'000, "after it has returned");
  hosts.expect(hosts.world().running() == 3, "nobody is downed");
  hosts.expect(hosts.counts().opens <= 3 * own, "no shard goes to and fro");
  return hosts.outcome();
}

// The losing side learns of the split later than the other, so it runs on after its removal.
Outcome a_minority_is_downed(std::uint64_t seed, ShardingBug bug) {
  Setup setup = setup_of(12, journal_of(seed), seed, bug);
  setup.world.membership.downing.stable_after_ms = 8'000;
  ShardingWorld hosts(setup);
  form(hosts, 12);
  hosts.world().cut_apart({0});
  hosts.world().run_for(10'000);
  hosts.expect_settled(70'000, "after the split");
  hosts.expect(hosts.world().running() == 11, "the majority goes on");
  return hosts.outcome();
}

// Host 1 hears host 2 and is heard by host 0, so it takes long to find out that the others cannot reach it.
Outcome a_downed_host_has_one_way_links(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, journal_of(seed), seed, bug));
  form(hosts, 3);
  hosts.world().cut(0, 1);
  hosts.world().cut(1, 2);
  hosts.world().run_for(90'000);
  return hosts.outcome();
}

Outcome an_operator_downs_a_host_that_is_cut_off(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(12, journal_of(seed), seed, bug));
  form(hosts, 12);
  hosts.world().cut_apart({5});
  hosts.world().down(0, 5);
  hosts.expect_settled(60'000, "after the downing");
  return hosts.outcome();
}

// The last host removes the other in the step in which it hears of its exit.
Outcome all_but_one_leave(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, journal_of(seed), seed, bug));
  form(hosts, 3);
  hosts.world().leave(2);
  hosts.expect_settled(5'000, "after the first has left");
  hosts.close_all(0);
  hosts.world().leave(0);
  hosts.expect_settled(5'000, "after the second has closed its shards and left");
  return hosts.outcome();
}

Outcome all_that_may_coordinate_leave(std::uint64_t seed, ShardingBug bug) {
  Setup setup = setup_of(3, journal_of(seed), seed, bug);
  setup.sharding.coordinator_role = "back";
  setup.world.roles = {{0, {"back"}}, {1, {"back"}}};
  ShardingWorld hosts(setup);
  form(hosts, 3);
  hosts.machine(1).close_ms = 2'000;
  hosts.world().leave(0);
  hosts.world().leave(1);
  hosts.expect(hosts.world().run_until(8'000, [&] { return hosts.world().running() == 1; }), "both leave");
  return hosts.outcome();
}

Outcome one_link_of_the_coordinator_stays_broken(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(5, journal_of(seed), seed, bug));
  form(hosts, 5);
  hosts.world().cut(0, 1);
  hosts.world().cut(1, 0);
  hosts.world().run_for(30'000);
  hosts.world().leave(3);
  hosts.expect(hosts.world().run_until(30'000, [&] { return !hosts.world().is_running(3); }),
               "a host leaves");
  return hosts.outcome();
}

// restate#4937
Outcome a_claim_is_refused(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  for (std::uint32_t shard = 0; shard < 16; ++shard) hosts.claim_from_outside({durable, ShardId{shard}});
  hosts.expect_settled(1'000, "a second after another process has claimed all logs");
  return hosts.outcome();
}

// restate#5033
Outcome an_owner_no_longer_runs_anything(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  form(hosts, 3);
  hosts.machine(2).is_stuck = true;
  hosts.world().leave(2);
  hosts.world().run_for(12'000);
  hosts.expect(open_shards(hosts, durable, {0, 1}) == 16, "shards with a log are taken by force");
  hosts.world().run_for(20'000);
  hosts.expect(open_shards(hosts, plain, {0, 1}) == 8, "shards without a log never are");
  hosts.expect(has_issue(hosts, 1, "node-2 has not closed it"), "all members name the host");
  hosts.expect(has_issue(hosts, 2, "this host has not closed it"), "the host names its shards");
  hosts.machine(2).is_stuck = false;
  hosts.expect_settled(5'000, "after it has closed them");
  return hosts.outcome();
}

// akka-core#26501
Outcome a_third_host_falls_silent_during_a_move(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(5, journal_of(seed), seed, bug));
  form(hosts, 5);
  const RunningShards moving = hosts.shards(4);
  hosts.machine(4).close_ms = 4'000;
  hosts.world().leave(4);
  await_close(hosts);
  hosts.crash(3);
  hosts.world().run_for(9'000);
  for (const auto& [key, shard] : moving) {
    const bool has_moved =
        hosts.shards(0).contains(key) || hosts.shards(1).contains(key) || hosts.shards(2).contains(key);
    const bool may_be_at_the_dead =
        key.type == plain && hosts.sharding(0).table().find(key)->owner.member == hosts.uid(3);
    hosts.expect(has_moved || may_be_at_the_dead, "a move does not wait for a third host");
  }
  hosts.expect_settled(70'000, "after the downing");
  return hosts.outcome();
}

// akka-core#21892
Outcome fewer_than_the_minimum_are_left(std::uint64_t seed, ShardingBug bug) {
  Setup setup = setup_of(3, journal_of(seed), seed, bug);
  setup.sharding.members_min = 3;
  ShardingWorld hosts(setup);
  hosts.world().start(0);
  hosts.world().run_for(5'000);
  hosts.world().start(1);
  hosts.world().run_for(10'000);
  hosts.expect(hosts.counts().opens == 0, "the first placement waits");
  hosts.world().start(2);
  hosts.expect_settled(10'000, "with enough members");
  hosts.expect(hosts.counts().closes == 0, "the first placement is even");
  hosts.world().leave(0);
  hosts.expect_settled(5'000, "with fewer members");
  return hosts.outcome();
}

// akka-core#29549
Outcome all_stop_and_start_again(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, journal_of(seed), seed, bug));
  form(hosts, 3);
  for (std::size_t node = 0; node < 3; ++node) hosts.world().leave(node);
  hosts.expect(hosts.world().run_until(5'000, [&] { return hosts.world().running() == 0; }), "all leave");
  hosts.expect(hosts.counts().opens == 0, "shards close where they are");
  for (int round = 0; round < 2; ++round) {
    hosts.world().start_all();
    hosts.expect_settled(10'000, "after a start of all");
    for (std::size_t node = 0; node < 3; ++node) hosts.crash(node);
  }
  return hosts.outcome();
}

// Each host is replaced by one at another address, the oldest first.
Outcome a_rolling_replacement(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(6, journal_of(seed), seed, bug));
  form(hosts, 3);
  for (std::size_t node = 0; node < 3; ++node) {
    hosts.world().start(node + 3);
    hosts.expect_settled(10'000, "after a join");
    hosts.world().leave(node);
    hosts.expect_settled(6'000, "after the coordinator has left");
  }
  return hosts.outcome();
}

// orleans#2153, etcd#7308
Outcome an_old_module_meets_a_newer_log(std::uint64_t seed, ShardingBug bug) {
  ShardingWorld hosts(setup_of(3, Journal::shared, seed, bug));
  hosts.machine(2).state_version = 2;
  form(hosts, 3);
  hosts.world().run_for(5'000);
  hosts.world().leave(2);
  hosts.world().run_for(5'000);
  hosts.expect(!hosts.world().is_running(2), "the only host with the newer module leaves");
  hosts.expect_settled(5'000, "after older modules have taken its shards");
  hosts.world().start(2);
  hosts.expect_settled(10'000, "after the newer module is back");
  return hosts.outcome();
}

Outcome roles_limit_homes_and_coordinator(std::uint64_t seed, ShardingBug bug) {
  Setup setup = setup_of(4, journal_of(seed), seed, bug);
  setup.role = setup.sharding.coordinator_role = "back";
  setup.world.roles = {{0, {"back"}}, {2, {"back"}}};
  ShardingWorld hosts(setup);
  form(hosts, 4);
  hosts.world().leave(0);
  hosts.expect_settled(5'000, "after one of the role has left");
  hosts.expect(hosts.coordinator() == 2, "the coordinator has the role");
  hosts.world().leave(2);
  hosts.world().run_for(8'000);
  hosts.expect(!hosts.world().is_running(2), "the last one of the role leaves");
  hosts.expect(has_issue(hosts, 1, "on a member with role back"), "the others name the role");
  return hosts.outcome();
}

Outcome the_log_stays_short(std::uint64_t seed, ShardingBug bug) {
  Setup setup = setup_of(3, Journal::shared, seed, bug);
  setup.types[1].shards = 400;
  setup.sharding.moves_max = 100;
  ShardingWorld hosts(setup);
  form(hosts, 3);
  for (const std::size_t node : {1U, 2U, 1U}) {
    hosts.world().leave(node);
    hosts.expect_settled(5'000, "after a leave");
    hosts.world().start(node);
    hosts.expect_settled(10'000, "after a join");
  }
  hosts.expect(hosts.counts().checkpoints > 0, "a checkpoint is written");
  const std::uint64_t opens = hosts.counts().opens + hosts.shards(0).size();
  hosts.world().leave(0);
  hosts.expect_settled(5'000, "after another coordinator has read the checkpoint");
  hosts.expect(hosts.counts().opens == opens, "it finds all homes there");
  return hosts.outcome();
}

}  // namespace

const std::vector<ShardingScenario>& stories() {
  static const std::vector<ShardingScenario> all = {
      {"a_host_joins_and_one_leaves", a_host_joins_and_one_leaves},
      {"a_host_dies", a_host_dies},
      {"an_old_coordinator_writes_late", an_old_coordinator_writes_late},
      {"a_coordinator_is_fenced_unawares", a_coordinator_is_fenced_unawares},
      {"one_message_of_a_move_is_lost", one_message_of_a_move_is_lost},
      {"a_shard_comes_back_while_it_closes", a_shard_comes_back_while_it_closes},
      {"a_host_is_back_while_a_move_waits_for_it", a_host_is_back_while_a_move_waits_for_it},
      {"two_hosts_leave_with_the_coordinator", two_hosts_leave_with_the_coordinator},
      {"the_coordinator_leaves", the_coordinator_leaves},
      {"the_coordinator_leaves_while_a_member_is_unreachable",
       the_coordinator_leaves_while_a_member_is_unreachable},
      {"the_coordinator_leaves_while_its_only_heir_joins", the_coordinator_leaves_while_its_only_heir_joins},
      {"the_coordinator_moves_and_its_host_stays", the_coordinator_moves_and_its_host_stays},
      {"an_isolated_host_returns", an_isolated_host_returns},
      {"a_minority_is_downed", a_minority_is_downed},
      {"a_downed_host_has_one_way_links", a_downed_host_has_one_way_links},
      {"an_operator_downs_a_host_that_is_cut_off", an_operator_downs_a_host_that_is_cut_off},
      {"all_but_one_leave", all_but_one_leave},
      {"all_that_may_coordinate_leave", all_that_may_coordinate_leave},
      {"one_link_of_the_coordinator_stays_broken", one_link_of_the_coordinator_stays_broken},
      {"a_claim_is_refused", a_claim_is_refused},
      {"an_owner_no_longer_runs_anything", an_owner_no_longer_runs_anything},
      {"a_third_host_falls_silent_during_a_move", a_third_host_falls_silent_during_a_move},
      {"fewer_than_the_minimum_are_left", fewer_than_the_minimum_are_left},
      {"all_stop_and_start_again", all_stop_and_start_again},
      {"a_rolling_replacement", a_rolling_replacement},
      {"an_old_module_meets_a_newer_log", an_old_module_meets_a_newer_log},
      {"roles_limit_homes_and_coordinator", roles_limit_homes_and_coordinator},
      {"the_log_stays_short", the_log_stays_short},
  };
  return all;
}

}  // namespace shoal::sim::shards
