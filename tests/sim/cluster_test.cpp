// Goal: whatever the network, the clocks and crashes do, the oracles and each scenario's own end hold.
// Method: every scenario of scenarios.cpp over many seeds; a failing seed is printed.

#include <gtest/gtest.h>

#include <chrono>
#include <iostream>

#include "tests/sanitized.hpp"
#include "tests/sim/scenarios.hpp"

namespace shoal::sim {
namespace {

std::uint64_t seeds() {
  if (is_sanitized) return 2;
  return wants_full_counts() ? 400 : 20;
}

class ScenarioTest : public testing::TestWithParam<Scenario> {};

TEST_P(ScenarioTest, HoldsForEverySeed) {
  for (std::uint64_t seed = 1; seed <= seeds(); ++seed) {
    for (const std::string& breach : GetParam().run(seed, Bug::none).breaches) {
      ADD_FAILURE() << GetParam().name << ", seed " << seed << ", " << breach;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(All, ScenarioTest, testing::ValuesIn(all_scenarios()),
                         [](const auto& each) { return std::string(each.param.name); });

TEST(LeaveTest, AMemberThatHoldsItsLeaveStaysUntilItHasEndedItsWork) {
  for (std::uint64_t seed = 1; seed <= seeds(); ++seed) {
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

// A figure for people: nothing here depends on how fast it went.
TEST(FiguresTest, ManyNodes) {
  WorldConfig config;
  config.nodes = is_sanitized ? 50 : 100;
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
