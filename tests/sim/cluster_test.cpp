// Goal: whatever the network, the clocks and crashes do, the oracles and each scenario's own end hold.
// Method: every scenario of scenarios.cpp, and cases of joining and leaving, over many seeds; a failing seed
// is printed.

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <numeric>

#include "tests/sampling.hpp"
#include "tests/sim/scenarios.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {
namespace {

std::uint64_t seeds() { return seed_count({.regular = 20, .sampled = 2}); }

class ScenarioTest : public testing::TestWithParam<Scenario> {};

TEST_P(ScenarioTest, HoldsForEverySeed) {
  for (const std::uint64_t seed : seed_batch(seeds())) {
    for (const std::string& breach : GetParam().run(seed, Bug::none).breaches) {
      ADD_FAILURE() << GetParam().name << ", seed " << seed << ", " << breach;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(All, ScenarioTest, testing::ValuesIn(all_scenarios()),
                         [](const auto& each) { return std::string(each.param.name); });

using Nodes = std::vector<World::NodeIndex>;

// Runs a case in a world for each seed; the oracles must hold in it.
template <class Case>
void for_each_seed(WorldConfig config, Case run) {
  for (config.seed = 1; config.seed <= seeds(); ++config.seed) {
    SCOPED_TRACE("seed " + std::to_string(config.seed));
    World world(config);
    cluster::Random random(cluster::mix(config.seed));
    run(world, random);
    for (const std::string& breach : world.oracles().breaches()) ADD_FAILURE() << breach;
  }
}

WorldConfig config_of(std::size_t nodes) {
  WorldConfig config;
  config.nodes = nodes;
  config.seeds = 3;
  config.network.duplicate = 0.05;
  config.membership.holds_leave = true;
  return config;
}

Nodes shuffled_nodes(const World& world, cluster::Random& random) {
  Nodes nodes(world.nodes());
  std::iota(nodes.begin(), nodes.end(), 0);
  random.shuffle(nodes);
  return nodes;
}

void run_up_to(World& world, cluster::Random& random, std::uint64_t length_ms) {
  world.run_for(static_cast<std::int64_t>(random.below(length_ms)));
}

bool settles(World& world) {
  return world.run_until(120'000, [&] { return world.is_settled(); });
}

bool forms(World& world) {
  world.start_all();
  return settles(world);
}

TEST(SeedsTest, SeedsAreMembersAsSoonAsTheLastOneRuns) {
  for_each_seed(config_of(3), [](World& world, cluster::Random& random) {
    for (const World::NodeIndex node : shuffled_nodes(world, random)) {
      run_up_to(world, random, 1'500);
      world.start(node);
    }
    world.run_for(100);
    for (World::NodeIndex node = 0; node < 3; ++node) EXPECT_TRUE(world.membership(node).is_member());
    EXPECT_TRUE(settles(world));
  });
}

TEST(SeedsTest, SeedsThatStartAgainFindTheOneThatIsAMember) {
  for_each_seed(config_of(5), [](World& world, cluster::Random& random) {
    ASSERT_TRUE(forms(world));
    world.network() = {.delay_min_ms = 1, .jitter_ms = 100, .loss = 0.02, .duplicate = 0.5};
    world.slow(2, 0, 500);  // the outsider's answers come first
    for (int round = 0; round < 2; ++round) {
      world.restart(0);
      world.restart(1);
      run_up_to(world, random, 200);
    }
    EXPECT_TRUE(settles(world));
    EXPECT_EQ(world.running(), 5U);
  });
}

// Those that start first find a member, which is gone before it lets them in.
TEST(SeedsTest, SeedsThatAreAllKilledInTurnDoNotWaitForADeadMember) {
  for_each_seed(config_of(3), [](World& world, cluster::Random& random) {
    ASSERT_TRUE(forms(world));
    for (const World::NodeIndex node : shuffled_nodes(world, random)) {
      run_up_to(world, random, 400);
      world.restart(node);
    }
    world.run_for(1'200);
    for (World::NodeIndex node = 0; node < 3; ++node) EXPECT_TRUE(world.membership(node).is_member());
    EXPECT_TRUE(settles(world));
    EXPECT_EQ(world.running(), 3U);
  });
}

// The dead member delays the removal of the former incarnation, and so the welcome.
TEST(SeedsTest, TheFirstSeedBeginsNoSecondClusterWhileItWaitsToBeLetIn) {
  for_each_seed(config_of(5), [](World& world, cluster::Random&) {
    ASSERT_TRUE(forms(world));
    world.crash(4);
    world.restart(0);
    EXPECT_TRUE(settles(world));
    EXPECT_EQ(world.running(), 4U);
  });
}

TEST(LeaveTest, AMemberThatHoldsItsLeaveStaysUntilItHasEndedItsWork) {
  for (const std::uint64_t seed : seed_batch(seeds())) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    WorldConfig config;
    config.seed = seed;
    config.network.loss = 0.02;
    config.membership.holds_leave = true;
    World world(config);
    world.start_all();
    ASSERT_TRUE(world.run_until(120'000, [&] { return world.is_settled(); }));
    const World::NodeIndex node = seed % config.nodes;  // the leader, too
    world.leave(node);
    world.run_for(30'000);
    const cluster::Member* seen =
        world.membership((node + 1) % config.nodes).table().find(world.membership(node).self().uid);
    ASSERT_TRUE(seen != nullptr && seen->state == cluster::MemberState::leaving);
    world.release_leave(node);
    EXPECT_TRUE(world.run_until(30'000, [&] { return world.is_settled(); }));
    EXPECT_EQ(world.stop_reason(node), cluster::StopReason::left);
    for (const std::string& breach : world.oracles().breaches()) ADD_FAILURE() << breach;
  }
}

// As a host does when it is stopped.
void end_work_and_leave(World& world, World::NodeIndex node) {
  world.release_leave(node);
  world.leave(node);
}

bool forms_and_loses(World& world, World::NodeIndex dead) {
  if (!forms(world)) return false;
  world.crash(dead);
  return world.run_until(20'000, [&] { return world.is_seen_gone_by_all(dead); });
}

cluster::MemberState state_seen(const World& world, World::NodeIndex by, cluster::Uid uid) {
  const cluster::Member* member = world.membership(by).table().find(uid);
  return member == nullptr ? cluster::MemberState::removed : member->state;
}

bool all_have_left(const World& world, const Nodes& nodes) {
  return std::all_of(nodes.begin(), nodes.end(),
                     [&](auto node) { return world.stop_reason(node) == cluster::StopReason::left; });
}

// One, some or all of the living leave within a moment; the leader is among them by chance.
TEST(LeaveTest, MembersLeaveAtOnceBesideADeadOne) {
  for (const std::size_t count : {1U, 2U, 4U, 6U}) {
    SCOPED_TRACE(std::to_string(count) + " leave");
    WorldConfig config = config_of(7);
    for_each_seed(config, [&](World& world, cluster::Random& random) {
      Nodes staying = shuffled_nodes(world, random);
      ASSERT_TRUE(forms_and_loses(world, staying.back()));
      staying.pop_back();
      const Nodes leaving(staying.end() - static_cast<std::ptrdiff_t>(count), staying.end());
      staying.resize(staying.size() - count);
      for (const World::NodeIndex node : leaving) {
        run_up_to(world, random, 200);
        end_work_and_leave(world, node);
      }
      EXPECT_TRUE(world.run_until(1'500, [&] { return all_have_left(world, leaving); }));
      if (staying.empty()) return;
      for (const World::NodeIndex by : staying) {
        for (const World::NodeIndex node : leaving) {
          EXPECT_EQ(state_seen(world, by, world.membership(node).self().uid), cluster::MemberState::exiting);
        }
      }
      EXPECT_TRUE(settles(world));
      EXPECT_EQ(world.running(), staying.size());
    });
  }
}

TEST(LeaveTest, MembersThatLeaveTogetherDoNotWaitForEachOtherInTurn) {
  for_each_seed(config_of(16), [](World& world, cluster::Random& random) {
    ASSERT_TRUE(forms(world));
    Nodes leaving = shuffled_nodes(world, random);
    leaving.resize(12 + random.below(5));
    for (const World::NodeIndex node : leaving) end_work_and_leave(world, node);
    EXPECT_TRUE(world.run_until(3'000, [&] { return all_have_left(world, leaving); }));
  });
}

// The leader leaves each time, and is started again.
TEST(LeaveTest, ARollingRestartBesideADeadMemberDownsNobodyElse) {
  for_each_seed(config_of(7), [](World& world, cluster::Random&) {
    ASSERT_TRUE(forms_and_loses(world, 6));
    for (const World::NodeIndex node : {0U, 1U}) {
      world.run_for(7'000);
      const cluster::Uid former = world.membership(node).self().uid;
      end_work_and_leave(world, node);
      ASSERT_TRUE(world.run_until(1'000, [&] { return all_have_left(world, {node}); }));
      world.start(node);
      world.run_for(1'000);
      EXPECT_EQ(state_seen(world, 2, former), cluster::MemberState::exiting);
    }
    EXPECT_TRUE(world.run_until(10'000, [&] { return world.is_settled(); }));
    EXPECT_EQ(world.running(), 6U);
  });
}

// The dead one has the lowest address, so the one that stays would lose alone.
TEST(LeaveTest, AMemberThatHoldsItsLeaveCountsAndHoldsNoOtherBack) {
  for_each_seed(config_of(4), [](World& world, cluster::Random&) {
    ASSERT_TRUE(forms_and_loses(world, 0));
    world.leave(1);
    end_work_and_leave(world, 2);
    EXPECT_TRUE(world.run_until(1'500, [&] { return all_have_left(world, {2}); }));
    world.run_for(30'000);
    ASSERT_EQ(world.running(), 2U);
    EXPECT_EQ(state_seen(world, 3, world.membership(1).self().uid), cluster::MemberState::leaving);
    EXPECT_EQ(world.membership(3).table().members().size(), 2U);
  });
}

// Members leave just before a split and during it, so that the sides know of different exits.
void split_while_members_leave(World& world, cluster::Random& random) {
  ASSERT_TRUE(forms(world));
  Nodes side = shuffled_nodes(world, random);
  if (random.below(2) == 0) {
    world.crash(side.back());
    world.run_for(8'000);
  }
  side.resize(2 + random.below(3));
  const Nodes order = shuffled_nodes(world, random);
  const std::size_t before_split = random.below(4);
  for (std::size_t i = 0; i < 4; ++i) {
    if (i == before_split) world.cut_apart(side);
    if (i >= before_split) run_up_to(world, random, 12'000);
    if (!world.is_running(order[i]) || random.below(4) == 0) continue;
    if (random.below(4) != 0) world.release_leave(order[i]);
    world.leave(order[i]);
    run_up_to(world, random, 10);
  }
  world.run_for(70'000);
  const auto here = static_cast<std::size_t>(
      std::count_if(side.begin(), side.end(), [&](auto node) { return world.is_running(node); }));
  EXPECT_TRUE(here == 0 || here == world.running()) << "both sides went on";
}

TEST(LeaveTest, NoTwoSidesGoOnWhileMembersLeave) {
  for (const Strategy strategy : {Strategy::keep_majority, Strategy::static_quorum, Strategy::keep_oldest}) {
    SCOPED_TRACE("strategy " + std::to_string(static_cast<int>(strategy)));
    WorldConfig config = config_of(7);
    config.strategy = strategy;
    config.network.loss = 0.02;
    for_each_seed(config, split_while_members_leave);
  }
}

// A figure for people: nothing here depends on how fast it went.
TEST(FiguresTest, ManyNodes) {
  WorldConfig config;
  config.nodes = is_sampled() ? 50 : 100;
  World world(config);
  world.start_all();
  ASSERT_TRUE(world.run_until(120'000, [&] { return world.is_settled(); }));
  std::cout << config.nodes << " nodes formed in " << (world.now_ms() - 1'000'000) << " virtual ms\n";
  world.run_for(10'000);
  const std::uint64_t messages = world.messages_sent();
  const std::uint64_t bytes = world.bytes_sent();
  const auto start = std::chrono::steady_clock::now();
  world.run_for(60'000);
  const std::chrono::duration<double> real = std::chrono::steady_clock::now() - start;
  std::cout << "idle: " << 60 / real.count() << " times real time, "
            << static_cast<double>(world.messages_sent() - messages) / 6'000 << " messages and "
            << static_cast<double>(world.bytes_sent() - bytes) / 6'000 << " bytes a node and second\n";
  EXPECT_EQ(world.healthy_called_unreachable(), 0U);
  const std::int64_t crashed_ms = world.now_ms();
  world.crash(42);
  ASSERT_TRUE(world.run_until(20'000, [&] { return world.is_seen_gone_by_all(42); }));
  std::cout << "a crash was known to all after " << (world.now_ms() - crashed_ms) << " virtual ms\n";
  EXPECT_TRUE(world.oracles().breaches().empty());
}

}  // namespace
}  // namespace shoal::sim
