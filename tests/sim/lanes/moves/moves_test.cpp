// Goal: shards change their lanes while all goes on, and no record, answer or timer is lost, doubled or
// left behind. Method: the lanes of a host, run by hand; long runs drawn by seed.
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/lanes/moves/moves_world.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::moves {
namespace {

TEST(MovesWorld, HoldsOverManySeeds) {
  const std::uint64_t seeds = seed_count({.regular = 300, .sampled = 10});
  MovesRun all;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const MovesRun run = run_moves(seed, MoveBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    all.records += run.records;
    all.moves += run.moves;
    all.answers += run.answers;
    all.coverage += run.coverage;
  }
  std::cout << seeds << " seeds, " << all.moves << " moves, " << all.records << " records, " << all.answers
            << " answers, " << all.coverage << "\n";
  EXPECT_TRUE(all.coverage.has_recoveries());
  EXPECT_GT(all.moves, 10 * seeds);
  EXPECT_GT(all.records, 50 * seeds);
}

}  // namespace
}  // namespace shoal::sim::moves
