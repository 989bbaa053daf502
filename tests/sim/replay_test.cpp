// Goal: a seed replays to the bit. Method: every scenario twice with one seed, and once with another.

#include <gtest/gtest.h>

#include "tests/sim/scenarios.hpp"

namespace shoal::sim {
namespace {

class ReplayTest : public testing::TestWithParam<Scenario> {};

TEST_P(ReplayTest, IsTheSameToTheBit) {
  const std::uint64_t hash = GetParam().run(1, Bug::none).trace_hash;
  EXPECT_EQ(GetParam().run(1, Bug::none).trace_hash, hash);
  EXPECT_NE(GetParam().run(2, Bug::none).trace_hash, hash);
}

INSTANTIATE_TEST_SUITE_P(All, ReplayTest, testing::ValuesIn(all_scenarios()),
                         [](const auto& each) { return std::string(each.param.name); });

std::uint64_t trace_of_a_run_by_chance() {
  WorldConfig config;
  config.nodes = 8;
  config.seed = 1;
  config.bug = Bug::unseeded_chance;
  config.network.loss = 0.02;
  World world(config);
  world.start_all();
  world.run_for(30'000);
  return world.trace_hash();
}

TEST(TraceTest, ChanceThatNoSeedGivesIsSeen) {
  EXPECT_NE(trace_of_a_run_by_chance(), trace_of_a_run_by_chance());
}

}  // namespace
}  // namespace shoal::sim
