// Three stages of windows equal a batch calculation, whatever happens to their hosts and messages.
#include "tests/sim/lanes/event_time/time_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/seeds.hpp"

namespace shoal::sim::event_time {
namespace {

TimeOutcome expect_no_violation(const TimeOptions& options) {
  const TimeOutcome outcome = run_time_world(options);
  EXPECT_TRUE(outcome.violation.empty()) << "seed " << options.seed << ": " << outcome.violation << "\n"
                                         << TimeRun{options}.plan.text();
  return outcome;
}

TEST(TimeWorld, EqualsABatchCalculation) {
  if (const char* seed = std::getenv("SHOAL_SIM_SEED")) {
    expect_no_violation({.seed = std::stoull(seed), .traces = true});
    return;
  }
  std::set<std::string> situations;
  StoreCoverage coverage;
  for (const std::uint64_t seed : seed_batch(seed_count({50, 5}))) {
    TimeOutcome outcome = expect_no_violation({seed});
    situations.merge(outcome.situations);
    coverage += outcome.coverage;
  }
  if (is_sampled()) return;
  std::cout << coverage << "\n";
  EXPECT_TRUE(coverage.has_recoveries() && coverage.resumed_standbys > 0);
  EXPECT_THAT(situations,
              testing::ElementsAre("alignment", "full memory", "gate", "idleness", "record behind",
                                   "replaced owner", "standby", "stash", "tell behind"));
}

TEST(TimeWorld, GivesAllOutputsAgainAfterAReset) {
  if (const char* seed = std::getenv("SHOAL_SIM_SEED")) {
    expect_no_violation({.seed = std::stoull(seed), .traces = true, .resets = true});
    return;
  }
  for (const std::uint64_t seed : seed_batch(seed_count({20, 3}))) {
    if (!TimeRun{{seed}}.plan.stashes) expect_no_violation({.seed = seed, .resets = true});
  }
}

// A window that disappears too early, or returns after its alarm or a reset, gives a wrong output.
TEST(TimeWorld, RowsExpireWithoutTurnsAndLeaveNothing) {
  const char* only = std::getenv("SHOAL_SIM_SEED");
  StoreCoverage coverage;
  for (const std::uint64_t seed : seed_batch(seed_count({24, 4}))) {
    if (only != nullptr && seed != std::stoull(only)) continue;
    const bool resets = seed % 4 >= 2 && !TimeRun{{seed}}.plan.stashes;
    coverage +=
        expect_no_violation({.seed = seed, .traces = only != nullptr, .resets = resets, .expires = true})
            .coverage;
  }
  EXPECT_TRUE(only != nullptr || is_sampled() || coverage.has_recoveries());
}

// In such runs, alignment can pause the record that would unstash the input that holds the watermark.
TEST(TimeWorld, AStashDoesNotDeadlockWithFullMemory) {
  for (const std::uint64_t seed : {66U, 76U, 168U, 188U, 202U, 280U})
    EXPECT_THAT(expect_no_violation({seed}).situations, testing::IsSupersetOf({"stash", "full memory"}));
}

// In such runs, a shard moves while it reads finished records again.
TEST(TimeWorld, AWatermarkSurvivesTwoRecoveriesInARow) {
  for (const std::uint64_t seed : {168U, 267U}) expect_no_violation({seed});
}

TEST(TimeWorld, ASeedDeterminesItsRun) { EXPECT_EQ(run_time_world({}), run_time_world({})); }

}  // namespace
}  // namespace shoal::sim::event_time
