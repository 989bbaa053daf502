// Goal: whatever hosts, the network and the logs do, no shard runs twice without a fence, and every shard
// is open at one home after quiet. Method: random runs and stories over many seeds; a failing seed is
// printed.

#include <gtest/gtest.h>

#include "tests/sim/seeds.hpp"
#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {
namespace {

void expect_seed_to_hold(const ShardingScenario& scenario, std::uint64_t seed) {
  const Outcome outcome = scenario.run(seed, ShardingBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
}

void expect_to_hold(const ShardingScenario& scenario, SeedCounts counts) {
  for (const std::uint64_t seed : seed_batch(seed_count(counts))) expect_seed_to_hold(scenario, seed);
}

void expect_to_replay(const ShardingScenario& scenario) {
  const std::uint64_t hash = scenario.run(1, ShardingBug::none).trace_hash;
  EXPECT_EQ(scenario.run(1, ShardingBug::none).trace_hash, hash);
}

const auto name_of_scenario = [](const auto& each) { return std::string(each.param.name); };

class RandomRunTest : public testing::TestWithParam<ShardingScenario> {};

TEST_P(RandomRunTest, HoldsForEverySeed) { expect_to_hold(GetParam(), {.regular = 100, .sampled = 2}); }

// One type's moves let least-shards move shards of another, but only a minute later.
// 2722, 3364, 8315: a new coordinator took an old handover from a member that left.
TEST_P(RandomRunTest, HoldsForSeedsThatHaveFailed) {
  for (const std::uint64_t seed : {361U, 446U, 2'722U, 3'364U, 8'315U}) expect_seed_to_hold(GetParam(), seed);
}

TEST_P(RandomRunTest, ReplaysToTheBit) { expect_to_replay(GetParam()); }

INSTANTIATE_TEST_SUITE_P(All, RandomRunTest, testing::ValuesIn(random_runs()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Splits, RandomRunTest, testing::ValuesIn(split_runs()), name_of_scenario);

class StrategyRunTest : public RandomRunTest {};

TEST_P(StrategyRunTest, HoldsForEverySeed) {
  expect_to_hold(GetParam(), {.regular = strategy_run_seeds, .sampled = 2});
}

// 488: a plan was applied that lacked a member whose report the new coordinator did not have yet.
// 2850: a shard was moved by hand, away from a pin at such a member.
TEST_P(StrategyRunTest, HoldsForSeedsThatHaveFailed) {
  for (const std::uint64_t seed : {488U, 2'850U}) expect_seed_to_hold(GetParam(), seed);
}

TEST_P(StrategyRunTest, ReplaysToTheBit) { expect_to_replay(GetParam()); }

INSTANTIATE_TEST_SUITE_P(All, StrategyRunTest, testing::ValuesIn(strategy_runs()), name_of_scenario);

class DeploymentRunTest : public RandomRunTest {};

TEST_P(DeploymentRunTest, HoldsForEverySeed) {
  expect_to_hold(GetParam(), {.regular = deployment_run_seeds, .sampled = 2});
}

INSTANTIATE_TEST_SUITE_P(All, DeploymentRunTest, testing::ValuesIn(deployment_runs()), name_of_scenario);

class ReopenRunTest : public RandomRunTest {};

TEST_P(ReopenRunTest, HoldsForEverySeed) {
  expect_to_hold(GetParam(), {.regular = reopen_run_seeds, .sampled = 2});
}

INSTANTIATE_TEST_SUITE_P(All, ReopenRunTest, testing::ValuesIn(reopen_runs()), name_of_scenario);

class StoryTest : public testing::TestWithParam<ShardingScenario> {};

TEST_P(StoryTest, EndsWell) { expect_to_hold(GetParam(), {.regular = 6, .sampled = 1}); }

INSTANTIATE_TEST_SUITE_P(All, StoryTest, testing::ValuesIn(stories()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Splits, StoryTest, testing::ValuesIn(split_stories()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Readers, StoryTest, testing::ValuesIn(reader_stories()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Reopens, StoryTest, testing::ValuesIn(reopen_stories()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Stalls, StoryTest, testing::ValuesIn(stall_stories()), name_of_scenario);
INSTANTIATE_TEST_SUITE_P(Strategies, StoryTest, testing::ValuesIn(strategy_stories()), name_of_scenario);

}  // namespace
}  // namespace shoal::sim::shards
