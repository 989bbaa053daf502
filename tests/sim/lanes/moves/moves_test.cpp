// Goal: shards change their lanes while all goes on, and no record, answer or timer is lost, doubled or left
// behind. Method: the lanes of a host, run by hand; long runs drawn by seed, with and without planted bugs.
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <iostream>

#include "tests/sanitized.hpp"
#include "tests/sim/lanes/moves/moves_world.hpp"

namespace shoal::sim::moves {
namespace {

MovesRun run_moves(std::uint64_t seed, MoveBug bug) {
  spdlog::set_level(spdlog::level::off);
  SeededChance chance(seed);
  MovesWorld world(chance, bug);
  return world.run();
}

TEST(MovesWorld, HoldsOverManySeeds) {
  const std::uint64_t seeds = wants_full_counts() ? 20'000 : is_sanitized ? 10 : 300;
  MovesRun all;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const MovesRun run = run_moves(seed, MoveBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    all.records += run.records;
    all.moves += run.moves;
    all.answers += run.answers;
  }
  std::cout << seeds << " seeds, " << all.moves << " moves, " << all.records << " records, " << all.answers
            << " answers\n";
  EXPECT_GT(all.moves, 10 * seeds);
  EXPECT_GT(all.records, 50 * seeds);
}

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
