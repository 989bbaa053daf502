// Goal: messages between hosts keep their order and are not lost unseen, whatever becomes of hosts, links
// and logs. Method: whole hosts in one thread; each scenario over many seeds, each of which can be run again.
#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "tests/sampling.hpp"
#include "tests/sim/hosts/scenarios.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::hosts {

void PrintTo(const Scenario& scenario, std::ostream* to) { *to << scenario.name; }

namespace {

class HostsTest : public testing::TestWithParam<Scenario> {};

TEST_P(HostsTest, Holds) {
  const Scenario& scenario = GetParam();
  if (const char* seed = std::getenv("SHOAL_SIM_SEED")) {
    const Outcome traced = run(scenario, std::strtoull(seed, nullptr, 10), HostsBug::none, &std::cout);
    ASSERT_TRUE(traced.breaches.empty()) << traced.breaches.front();
    return;
  }
  const std::uint64_t seeds = seed_count({.regular = scenario.seeds, .sampled = 1});
  Outcome all;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const Outcome one = run(scenario, seed, HostsBug::none);
    EXPECT_TRUE(one.breaches.empty()) << "seed " << seed << ": " << one.breaches.front();
    all.messages += one.messages;
    all.answers += one.answers;
    all.lost += one.lost;
    all.lane_changes += one.lane_changes;
    all.replacements += one.replacements;
    all.coverage += one.coverage;
    all.was_blocked = all.was_blocked || one.was_blocked;
  }
  std::cout << seeds << " seeds, " << all.messages << " messages, " << all.answers << " answers, " << all.lost
            << " lost, " << all.lane_changes << " changes of lane, " << all.coverage << "\n";
  EXPECT_GT(all.answers, 0U);
  EXPECT_GE(all.replacements, scenario.replaces_module ? seeds : 0);
  if (is_sampled()) return;
  if (std::string_view(scenario.name) == "faults") {
    EXPECT_TRUE(all.coverage.is_complete());
  }
  if (scenario.workload == Workload::floods) {
    EXPECT_TRUE(all.was_blocked);
  } else if (scenario.nodes == 0) {
    EXPECT_GT(all.lane_changes, 0U);
  }
}

std::string name_of_test(const testing::TestParamInfo<Scenario>& each) { return each.param.name; }

INSTANTIATE_TEST_SUITE_P(Random, HostsTest, testing::ValuesIn(random_runs()), name_of_test);
INSTANTIATE_TEST_SUITE_P(Story, HostsTest, testing::ValuesIn(stories()), name_of_test);
INSTANTIATE_TEST_SUITE_P(Pipelines, HostsTest, testing::ValuesIn(pipeline_runs()), name_of_test);
INSTANTIATE_TEST_SUITE_P(Replacements, HostsTest, testing::ValuesIn(replacement_runs()), name_of_test);
INSTANTIATE_TEST_SUITE_P(Workers, HostsTest, testing::ValuesIn(worker_runs()), name_of_test);
INSTANTIATE_TEST_SUITE_P(Replicas, HostsTest, testing::ValuesIn(replica_runs()), name_of_test);
INSTANTIATE_TEST_SUITE_P(ReplicaStory, HostsTest, testing::ValuesIn(replica_stories()), name_of_test);
INSTANTIATE_TEST_SUITE_P(PipelineStory, HostsTest, testing::ValuesIn(pipeline_stories()), name_of_test);

TEST(HostsWorld, ReplaysToTheBit) {
  for (std::uint64_t seed = 1; seed <= (is_sampled() ? 1 : 2); ++seed) {
    const std::uint64_t hash = run(random_runs().back(), seed, HostsBug::none).hash;
    EXPECT_EQ(hash, run(random_runs().back(), seed, HostsBug::none).hash) << "seed " << seed;
  }
}

}  // namespace
}  // namespace shoal::sim::hosts
