// Goal: sharding holds at 200 hosts and 2,000 shards. Method: crashes, a leave, a split and joins in one
// run.

#include <gtest/gtest.h>

#include "tests/sampling.hpp"
#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {
namespace {

TEST(LargeClusterTest, Settles) {
  for (std::uint64_t seed = 1; seed <= (wants_full_counts() ? 10 : 1); ++seed) {
    const Outcome outcome = run_large_cluster(seed);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

}  // namespace
}  // namespace shoal::sim::shards
