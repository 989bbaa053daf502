// Stories of strategies, pins, pauses and revisions. The oracles watch each move; a story adds what only it
// knows.

#include <algorithm>
#include <string>
#include <utility>

#include "tests/sim/sharding/sharding_scenarios.hpp"
#include "tests/sim/sharding/strategy_world.hpp"

namespace shoal::sim::shards {

namespace {

using sharding::Cause;

constexpr TypeNumber anchor{1};
constexpr TypeNumber colocated{2};

// No shard rests after the first placement.
Setup of_three(Setup setup) {
  setup.sharding.members_min = 3;
  return setup;
}

// Four hosts, of which the first three have formed a cluster. Host 0 is its coordinator.
class Stage {
 public:
  Stage(Journal journal, std::uint64_t seed, ShardingBug bug)
      : cluster(of_three(strategy_setup_of(4, journal, seed, bug))) {
    for (std::size_t node = 0; node < 3; ++node) world.start(node);
    hosts.expect_settled(30'000, "at first");
    world.run_for(12'000);
  }

  template <class Reply>
  Reply grant(sharding::Request request) {
    const Result<sharding::Reply> reply = cluster.await(std::move(request));
    hosts.expect(reply.has_value(), reply ? "" : "no refusal: " + reply.error().message);
    return reply ? std::get<Reply>(reply.value()) : Reply{};
  }
  void expect_refusal(sharding::Request request, const std::string& words) {
    const Result<sharding::Reply> reply = cluster.await(std::move(request));
    hosts.expect(!reply && reply.error().message.find(words) != std::string::npos,
                 "a refusal that says " + words + (reply ? "" : ", not: " + reply.error().message));
  }
  sharding::Plan plan(const std::string& strategy) {
    return grant<sharding::Plan>(sharding::PlanRequest{.type = "leader", .strategy = strategy});
  }
  void use(const std::string& strategy, const std::string& type = "leader") {
    grant<sharding::Plan>(sharding::PlanRequest{type, sharding::PlanRequest::Mode::use, strategy});
  }
  void pin(std::vector<sharding::Pin> pins) {
    grant<sharding::Pins>(sharding::PinsRequest{.type = "leader", .pins = std::move(pins)});
  }
  sharding::Strategies::Type listed() {
    const auto list = grant<sharding::Strategies>(sharding::ListRequest{});
    const auto found = std::ranges::find(list.types, "leader", &sharding::Strategies::Type::name);
    return found == list.types.end() ? sharding::Strategies::Type{} : *found;
  }
  std::string home_of(TypeNumber type, std::uint32_t shard) {
    const sharding::Home* home = cluster.table().find({type, ShardId{shard}});
    return home == nullptr ? "" : cluster.facts().name_of(home->owner.member);
  }
  std::string strategy() const { return cluster.table().policy(anchor).choice.strategy; }
  // Its log hangs at an append that changes no home. The members stay the same.
  void depose_coordinator() {
    const std::size_t node = hosts.coordinator();
    hosts.machine(node).log_ms = 8'000;
    cluster.request(node, sharding::PauseRequest{"plain", 1'000});
    world.run_for(100);
    hosts.machine(node).log_ms = 10;
    hosts.expect(world.run_until(10'000, [&] { return hosts.coordinator() != node; }), "another coordinator");
    world.run_for(2'000);
  }
  Outcome end(std::int64_t within_ms = 60'000) {
    cluster.expect_planned(within_ms, "at the end");
    return cluster.outcome();
  }

  StrategyWorld cluster;
  ShardingWorld& hosts = cluster.hosts();
  World& world = cluster.world();
};

Journal journal_by(std::uint64_t seed) { return seed % 2 == 1 ? Journal::shared : Journal::none; }

// Six seeds in a row see all but one of them.
Conduct bad_conduct_by(std::uint64_t seed) {
  constexpr auto first = static_cast<std::uint64_t>(Conduct::throws);
  return static_cast<Conduct>(first + (seed + 2) % (static_cast<std::uint64_t>(Conduct::count) - first));
}

Outcome a_dead_hosts_shards_wait_50_ms_at_most(std::uint64_t seed, ShardingBug bug) {
  Stage stage(Journal::shared, seed, bug);
  stage.use("hashed");
  stage.use("hashed", "follower");
  stage.cluster.expect_planned(20'000, "at first");
  stage.hosts.machine(0).log_ms = 0;
  const Uid dead = stage.hosts.uid(2);
  stage.hosts.crash(2);
  while (!stage.world.is_seen_gone(0, 2)) stage.world.run_for(1);
  // The process may be busy with a person's plan.
  stage.cluster.set_conduct(seed % 3 == 0 ? Conduct::slow : bad_conduct_by(seed));
  if (seed % 2 == 0) stage.cluster.request(0, sharding::PlanRequest{.type = "plain", .strategy = "hashed"});
  stage.world.run_for(50 + 15);  // for the coordinator's next look, and its log
  for (const TypeNumber type : {anchor, colocated}) {
    const auto is_dead = [&](const sharding::Home& home) { return home.owner.member == dead; };
    stage.hosts.expect(std::ranges::none_of(stage.cluster.table().find(type)->homes, is_dead), "new homes");
  }
  return stage.cluster.outcome();
}

// akka-core#29709
Outcome a_failed_strategy_moves_nothing_and_is_asked_less_often(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  stage.use("hashed");
  stage.cluster.expect_planned(20'000, "at first");
  stage.cluster.set_conduct(bad_conduct_by(seed));
  const std::size_t first = stage.cluster.asks().size();
  stage.world.run_for(20'000);
  stage.world.start(3);
  stage.world.run_for(230'000);
  const auto& asks = stage.cluster.asks();
  stage.hosts.expect(asks.size() == first + 3, "three asks, not " + std::to_string(asks.size() - first));
  if (asks.size() != first + 3) return stage.cluster.outcome();
  const std::int64_t first_wait_ms = asks[first + 1].at_ms - asks[first].at_ms;
  stage.hosts.expect(first_wait_ms >= 60'000 && first_wait_ms < 80'000, "the next ask after a minute");
  stage.hosts.expect(asks[first + 2].at_ms - asks[first + 1].at_ms >= 90'000, "then less often");
  stage.hosts.expect(stage.cluster.failures().size() == 3, "each failure is told");
  stage.hosts.expect(stage.listed().failure.has_value(), "the list says why");
  const auto is_leader = [](const auto& each) { return each.first.type == anchor; };
  stage.hosts.expect(std::ranges::none_of(stage.hosts.shards(3), is_leader), "the new host gets no shard");
  stage.cluster.equip(0, {.module_version = 2});
  return stage.end(15'000);
}

Outcome a_strategy_is_killed_and_asked_again(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  stage.use("restless");
  stage.cluster.set_conduct(Conduct::hangs);
  stage.world.run_for(15'000);
  stage.cluster.set_conduct(Conduct::well);
  stage.world.run_for(90'000);
  stage.hosts.expect(!stage.listed().failure, "the failure is over");
  return stage.cluster.outcome();
}

Outcome pins_and_cooldowns_outlive_the_coordinator(std::uint64_t seed, ShardingBug bug) {
  Stage stage(Journal::shared, seed, bug);
  stage.use("hashed");
  stage.cluster.expect_planned(20'000, "at first");
  const auto elsewhere = [&](std::uint32_t shard) {
    return stage.home_of(anchor, shard) == "node-1" ? "node-2" : "node-1";
  };
  stage.pin({{3, elsewhere(3)}, {4, "node-0"}});
  const std::string wanted = stage.home_of(anchor, 5);
  const auto moved = stage.grant<sharding::Explanation>(sharding::MoveRequest{"leader", 5, elsewhere(5)});
  stage.hosts.expect(moved.cooldown_until_ms > stage.cluster.facts().wall_ms(0),
                     "a move says how long it holds");
  stage.depose_coordinator();
  stage.world.run_for(10'000);
  stage.hosts.expect(stage.home_of(anchor, 5) != wanted, "the shard rests");
  stage.cluster.expect_planned(40'000, "after the rest");
  stage.world.leave(0);
  stage.cluster.expect_planned(20'000, "while a pin's host is away");
  stage.world.start(0);
  // least-shards is asked before the module, and may want its odd shard elsewhere once that has rested.
  stage.cluster.expect_planned(50'000, "when it is back");
  stage.hosts.expect(stage.home_of(anchor, 4) == "node-0", "the shard is at its pin again");
  return stage.cluster.outcome();
}

// The second switch comes well within the cooldowns that the first has started.
Outcome a_switch_lifts_cooldowns(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  stage.use("hashed");
  stage.cluster.expect_planned(20'000, "at first");
  if (seed % 4 == 1) stage.depose_coordinator();
  const auto plan = stage.grant<sharding::Plan>(
      sharding::PlanRequest{"leader", sharding::PlanRequest::Mode::use, "least-shards"});
  stage.hosts.expect(!plan.moves.empty(), "there are moves to take back");
  stage.world.run_for(3'000);
  stage.use("hashed");
  stage.hosts.expect(std::ranges::none_of(plan.view.shards, &AllocationView::Shard::is_fixed),
                     "no shard is fixed");
  stage.cluster.expect_planned(5'000, "before any cooldown has ended");
  return stage.end();
}

// The pin is the one that it knows, so it has nothing to write.
Outcome a_deposed_coordinator_acknowledges_nothing(std::uint64_t seed, ShardingBug bug) {
  Stage stage(Journal::shared, seed, bug);
  const sharding::PinsRequest pin{.type = "leader", .pins = {{0, "node-1"}}};
  stage.grant<sharding::Pins>(pin);
  stage.world.run_for(1'000);
  stage.world.cut_apart({0});
  stage.world.pause(0, 9'000, ClockWhile::stands);
  stage.world.run_for(8'000);
  for (const std::size_t node : {1U, 2U})
    stage.cluster.request(node, sharding::PinsRequest{.type = "leader", .pins = {{0, "node-2"}}});
  stage.world.run_for(900);
  stage.hosts.expect(stage.hosts.sharding(1).table().pins().begin()->second == "node-2", "another pin");
  stage.cluster.request(0, pin);
  stage.world.run_for(1'000);
  stage.world.heal();
  return stage.end();
}

// elastic docs#4659
Outcome pause_and_cooldown_end_though_the_clock_is_set_back(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  stage.use("hashed");
  stage.cluster.expect_planned(20'000, "at first");
  const std::string other = stage.home_of(anchor, 5) == "node-1" ? "node-2" : "node-1";
  stage.grant<sharding::Explanation>(sharding::MoveRequest{"leader", 5, other});
  stage.grant<sharding::Strategies>(sharding::PauseRequest{"", 20'000});
  stage.world.run_for(5'000);
  for (std::size_t node = 0; node < 4; ++node) stage.cluster.facts().set_wall_clock(node, -86'400'000);
  return stage.end();
}

Outcome a_pause_holds_through_a_join_and_a_failover(std::uint64_t seed, ShardingBug bug) {
  Stage stage(Journal::shared, seed, bug);
  stage.grant<sharding::Strategies>(sharding::PauseRequest{"", 40'000});
  stage.world.start(3);
  stage.world.run_for(10'000);
  stage.world.leave(0);
  stage.world.run_for(29'000);
  stage.hosts.expect(stage.cluster.moves(Cause::leaving) > 0, "a host can leave");
  stage.hosts.expect(stage.cluster.moves(Cause::balance) == 0, "nothing moves for balance");
  return stage.end(15'000);
}

// strimzi#12199
Outcome apply_moves_what_was_shown(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  sharding::Plan plan = stage.plan("restless");
  stage.pin({{0, "node-1"}});
  stage.expect_refusal(sharding::ApplyRequest{plan.number}, "plan");
  plan = stage.plan("restless");
  stage.world.start(3);
  stage.cluster.expect_planned(20'000, "after a join");
  stage.expect_refusal(sharding::ApplyRequest{plan.number}, "plan");
  plan = stage.plan("restless");
  stage.world.run_for(45'000);  // the strategy would say something else by now
  for (std::size_t node = 0; node < 4; ++node) stage.hosts.machine(node).close_ms = 4'000;
  const std::uint64_t before = stage.cluster.moves(Cause::balance);
  stage.grant<sharding::Plan>(sharding::ApplyRequest{plan.number});
  const auto is_made = [&](const auto& move) { return stage.home_of(anchor, move.shard) == move.to; };
  // Right after the last one the strategy is asked again.
  for (int waited_ms = 0; waited_ms < 60'000 && !std::ranges::all_of(plan.moves, is_made); ++waited_ms)
    stage.world.run_for(1);
  stage.hosts.expect(std::ranges::all_of(plan.moves, is_made), "all moves are made");
  stage.hosts.expect(stage.cluster.moves(Cause::balance) == before + plan.moves.size(), "and no other");
  return stage.cluster.outcome();
}

Outcome the_newest_revision_chooses_the_strategy(std::uint64_t seed, ShardingBug bug) {
  Stage stage(Journal::shared, seed, bug);
  for (const std::size_t node : {0U, 1U}) stage.cluster.equip(node, {.follow_ms = 60'000});
  stage.cluster.choose(anchor, {"hashed"});
  stage.world.run_for(1'000);
  stage.hosts.expect(stage.strategy() == "hashed", "one member's newer revision is adopted");
  stage.depose_coordinator();
  stage.hosts.expect(stage.strategy() == "hashed", "a coordinator with an older revision changes nothing");
  stage.use("by-work");
  for (std::size_t node = 0; node < 3; ++node) stage.hosts.crash(node);
  stage.world.start_all();
  stage.hosts.expect_settled(90'000, "after a restart of all");
  stage.hosts.expect(stage.strategy() == "by-work", "a restart changes nothing");
  return stage.cluster.outcome();
}

Outcome a_later_coordinator_lacks_the_module(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  for (const std::size_t node : {1U, 2U}) stage.cluster.equip(node, {.module_version = 0});
  stage.world.run_for(1'000);
  stage.use("hashed");
  stage.cluster.expect_planned(20'000, "at first");
  const std::uint64_t before = stage.cluster.moves(Cause::balance);
  stage.world.leave(0);
  stage.hosts.expect_settled(20'000, "after the coordinator has left");
  stage.world.run_for(15'000);
  stage.hosts.expect(stage.listed().lacking.size() == 2, "the list names the hosts");
  stage.expect_refusal(sharding::PlanRequest{"leader", sharding::PlanRequest::Mode::use, "by-work"},
                       "node-1, node-2");
  stage.hosts.expect(stage.cluster.moves(Cause::balance) == before, "nothing is evened out");
  for (const std::size_t node : {1U, 2U}) stage.cluster.equip(node, {});
  return stage.end(15'000);
}

// akka-core#31967, and akka-core#27367 for the host that leaves slowly
Outcome colocated_types_move_with_their_anchors(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  stage.use("with:leader", "follower");
  stage.expect_refusal(sharding::PlanRequest{.type = "leader", .strategy = "with:follower"}, "cycle");
  stage.expect_refusal(sharding::PlanRequest{.type = "plain", .strategy = "with:leader"}, "shards");
  stage.use("hashed");
  stage.pin({{0, "node-0"}, {1, "node-2"}});
  stage.cluster.expect_planned(20'000, "at first");
  stage.world.start(3);
  stage.cluster.expect_planned(20'000, "after a join");
  stage.hosts.machine(2).close_ms = 4'000;
  stage.world.leave(2);
  return stage.end();
}

// Starts the host, and returns how many shards the table gives it when it stops waiting for more.
std::size_t shards_at_end_of_wait(Stage& stage, std::size_t node, std::int64_t within_ms) {
  stage.world.start(node);
  const auto has_waited = [&] {
    return !stage.hosts.sharding(node).awaits_planned_shards(stage.world.clock_ms(node));
  };
  for (std::int64_t waited_ms = 0; waited_ms < within_ms && !has_waited(); ++waited_ms)
    stage.world.run_for(1);
  stage.hosts.expect(has_waited(), "the host stops waiting for shards");
  std::size_t count = 0;
  for (const auto& [number, type] : stage.hosts.sharding(node).table().types()) {
    for (const sharding::Home& home : type.homes)
      count += home.owner.member == stage.hosts.uid(node) ? 1U : 0U;
  }
  return count;
}

// A StatefulSet replaces the next pod as soon as the previous one is ready.
Outcome a_new_host_awaits_its_planned_shards(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  for (std::size_t node = 0; node < 3; ++node) {
    stage.hosts.expect(!stage.hosts.sharding(node).awaits_planned_shards(stage.world.clock_ms(node)),
                       "the first hosts do not wait");
  }
  if (seed % 3 == 0) stage.use("hashed");
  if (seed % 3 == 1) stage.use("with:leader", "follower");
  stage.cluster.expect_planned(20'000, "at first");
  const std::size_t awaited = shards_at_end_of_wait(stage, 3, 20'000);
  stage.cluster.expect_planned(20'000, "after a join");
  stage.hosts.expect(awaited > 0 && awaited >= stage.hosts.shards(3).size(),
                     "it has waited for all its shards");
  return stage.end();
}

Outcome a_new_host_awaits_no_shards_that_will_not_come(std::uint64_t seed, ShardingBug bug) {
  Stage stage(journal_by(seed), seed, bug);
  if (seed % 3 == 0) {
    stage.grant<sharding::Strategies>(sharding::PauseRequest{"", 40'000});
  } else {
    for (const char* type : {"plain", "leader", "follower"}) stage.use("hashed", type);
    stage.cluster.expect_planned(20'000, "at first");
    stage.cluster.set_conduct(seed % 3 == 1 ? Conduct::throws : Conduct::hangs);
  }
  stage.hosts.expect(shards_at_end_of_wait(stage, 3, 15'000) == 0, "no shard has moved");
  return stage.cluster.outcome();
}

}  // namespace

const std::vector<ShardingScenario>& strategy_stories() {
  static const std::vector<ShardingScenario> all = {
      {"a_dead_hosts_shards_wait_50_ms_at_most", a_dead_hosts_shards_wait_50_ms_at_most},
      {"a_failed_strategy_moves_nothing_and_is_asked_less_often",
       a_failed_strategy_moves_nothing_and_is_asked_less_often},
      {"a_strategy_is_killed_and_asked_again", a_strategy_is_killed_and_asked_again},
      {"pins_and_cooldowns_outlive_the_coordinator", pins_and_cooldowns_outlive_the_coordinator},
      {"a_switch_lifts_cooldowns", a_switch_lifts_cooldowns},
      {"a_deposed_coordinator_acknowledges_nothing", a_deposed_coordinator_acknowledges_nothing},
      {"pause_and_cooldown_end_though_the_clock_is_set_back",
       pause_and_cooldown_end_though_the_clock_is_set_back},
      {"a_pause_holds_through_a_join_and_a_failover", a_pause_holds_through_a_join_and_a_failover},
      {"apply_moves_what_was_shown", apply_moves_what_was_shown},
      {"the_newest_revision_chooses_the_strategy", the_newest_revision_chooses_the_strategy},
      {"a_later_coordinator_lacks_the_module", a_later_coordinator_lacks_the_module},
      {"colocated_types_move_with_their_anchors", colocated_types_move_with_their_anchors},
      {"a_new_host_awaits_its_planned_shards", a_new_host_awaits_its_planned_shards},
      {"a_new_host_awaits_no_shards_that_will_not_come", a_new_host_awaits_no_shards_that_will_not_come},
  };
  return all;
}

}  // namespace shoal::sim::shards
