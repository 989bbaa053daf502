// Goal: the world of moving shards finds each planted bug. Method: seeds in order, until one shows a
// breach.
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/lanes/moves/moves_world.hpp"

namespace shoal::sim::moves {
namespace {

class MoveBugTest : public testing::TestWithParam<MoveBug> {};

TEST_P(MoveBugTest, IsCaught) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const MovesRun run = run_moves(seed, GetParam());
    if (run.breaches.empty()) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    return;
  }
  FAIL() << name_of(GetParam()) << " was not caught";
}

INSTANTIATE_TEST_SUITE_P(Planted, MoveBugTest, testing::ValuesIn(all_move_bugs),
                         [](const auto& each) { return std::string(name_of(each.param)); });

}  // namespace
}  // namespace shoal::sim::moves
