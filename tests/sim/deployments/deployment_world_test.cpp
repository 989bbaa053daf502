// Goal: deployments keep their promises under commands and faults in any order. Method: the world from many
// seeds; planted bugs prove that its oracles see something.

#include "tests/sim/deployments/deployment_world.hpp"

#include <gmock/gmock.h>

#include <cstdint>

#include "tests/sim/seeds.hpp"

namespace shoal::sim::deployments {
namespace {

using testing::HasSubstr;

std::string first_violation(Bug bug) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    if (Outcome outcome = run_world(seed, bug); !outcome.violation.empty()) return outcome.violation;
  }
  return "";
}

TEST(DeploymentWorld, KeepsItsPromises) {
  const std::uint64_t seeds = seed_count({.regular = 40, .sanitized = 40});
  Outcome total;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const Outcome outcome = run_world(seed);
    ASSERT_EQ(outcome.violation, "") << "seed " << seed;
    total.ended_replacements += outcome.ended_replacements;
    total.refusals += outcome.refusals;
    total.crash_rollbacks += outcome.crash_rollbacks;
  }
  EXPECT_GT(total.ended_replacements, 2 * seeds);
  EXPECT_GT(total.refusals, seeds / 4);
  EXPECT_GT(total.crash_rollbacks, seeds / 10);
}

TEST(DeploymentWorld, CatchesAnOldImageThatWins) {
  EXPECT_THAT(first_violation(Bug::old_image_wins), HasSubstr("an old image wins"));
}

TEST(DeploymentWorld, CatchesAnEndBeforeAllShardsHaveFinished) {
  EXPECT_THAT(first_violation(Bug::early_end), HasSubstr("ends before a shard has finished"));
}

TEST(DeploymentWorld, CatchesACrashThatIsForgotten) {
  EXPECT_THAT(first_violation(Bug::forgotten_crash), HasSubstr("opens a shard before the rollback"));
}

}  // namespace
}  // namespace shoal::sim::deployments
