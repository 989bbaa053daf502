// Goal: between two living hosts nothing is lost, doubled or reordered, and the oracles see it where it is.
// Method: the session world over many seeds, as it is and with each planted bug; a failing seed is printed.
#include "tests/sim/sessions/session_world.hpp"

#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/seeds.hpp"

namespace shoal::sim {
namespace {

TEST(SessionWorldTest, HoldsForEverySeed) {
  const std::uint64_t seeds = seed_count({.regular = 200, .sampled = 10});
  for (const std::uint64_t seed : seed_batch(seeds)) {
    ASSERT_EQ(run_session_world(seed, SessionBug::none), "") << "seed " << seed;
  }
}

bool is_caught(SessionBug bug) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const std::string breach = run_session_world(seed, bug);
    if (breach.empty()) continue;
    std::cout << "caught by seed " << seed << ": " << breach << "\n";
    return true;
  }
  return false;
}

TEST(SessionWorldTest, EveryPlantedBugIsCaught) {
  EXPECT_TRUE(is_caught(SessionBug::renumbered));
  EXPECT_TRUE(is_caught(SessionBug::capacity_lost_with_a_break));
  EXPECT_TRUE(is_caught(SessionBug::acknowledged_on_arrival));
  EXPECT_TRUE(is_caught(SessionBug::no_ack_request));
  EXPECT_TRUE(is_caught(SessionBug::restart_unseen));
  EXPECT_TRUE(is_caught(SessionBug::addressee_ignored));
  EXPECT_TRUE(is_caught(SessionBug::former_connection_accepted));
  EXPECT_TRUE(is_caught(SessionBug::session_forgotten));
}

}  // namespace
}  // namespace shoal::sim
