// Goal: what the world of lanes checks would find a lane that answers too early, or forgets something.
// Method: every planted bug, seed after seed until one breaches, which then holds without the bug.
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/lanes/lane_scenarios.hpp"

namespace shoal::sim {
namespace {

class BugInLanesTest : public testing::TestWithParam<LaneBug> {};

TEST_P(BugInLanesTest, IsCaught) {
  // Few seeds catch this bug: its search begins at the one that did so last.
  const std::uint64_t first = GetParam() == LaneBug::leases_after_commit ? 1'863 : 1;
  for (std::uint64_t seed = first; seed < first + lane_seeds_of_a_bug; ++seed) {
    const LaneRun run = run_lanes(seed, GetParam());
    if (run.breaches.empty()) continue;
    // Places in topics leave early as well, which is another bug: what is told comes twice, or from nobody.
    const std::string& breach = run.breaches.front();
    const bool is_of_tells = breach.find(" twice: ") != std::string::npos ||
                             breach.find("which nobody told it") != std::string::npos;
    if (GetParam() == LaneBug::tells_before_counting && !is_of_tells) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun mended = run_lanes_mended(seed, GetParam());
    EXPECT_TRUE(mended.breaches.empty()) << "it is not the bug: " << mended.breaches.front();
    return;
  }
  FAIL() << name_of(GetParam()) << " was not caught";
}

INSTANTIATE_TEST_SUITE_P(Planted, BugInLanesTest, testing::ValuesIn(all_lane_bugs),
                         [](const auto& each) { return std::string(name_of(each.param)); });

}  // namespace
}  // namespace shoal::sim
