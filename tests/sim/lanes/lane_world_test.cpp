// Goal: whatever becomes of hosts, their disk and their time, what a durable entity has answered for or
// sent is there ever after, nothing else is ever seen, and every record is taken in once. Method: production
// lanes and file logs in one thread; long runs drawn by seed, each of which can be run again.
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/lanes/lane_scenarios.hpp"
#include "tests/sim/lanes/sleeping_shards.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {
namespace {

TEST(LaneWorld, HoldsOverManySeeds) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lanes(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  LaneRun all;
  for (const std::uint64_t seed : seed_batch(lane_seeds_of_a_run())) {
    const LaneRun run = run_lanes(seed, LaneBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    all.answers += run.answers;
    all.emits += run.emits;
    all.records += run.records;
    all.hosts += run.hosts;
  }
  std::cout << lane_seeds_of_a_run() << " seeds, " << all.hosts << " hosts, " << all.answers << " answers, "
            << all.emits << " emits, " << all.records << " records\n";
  // That something happened in them.
  EXPECT_GT(all.answers, 30 * lane_seeds_of_a_run());
  EXPECT_GT(all.emits, 5 * lane_seeds_of_a_run());
  EXPECT_GT(all.hosts, 3 * lane_seeds_of_a_run());
  EXPECT_GT(sleepers_checked, lane_seeds_of_a_run());
}

TEST(LaneWorld, HoldsWhileShardsCloseAndOpen) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lanes_that_close(*seed, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  for (const std::uint64_t seed : seed_batch(lane_seeds_of_a_run() / 2)) {
    const LaneRun run = run_lanes_that_close(seed);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
  }
}

TEST(LaneWorld, ValidInputWaitsWhileOutputsAreStalled) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_stalls(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 4;
  std::uint64_t stalls = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_stalls(seed, LaneBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    stalls += run.stalls;
  }
  EXPECT_GT(stalls, seeds);
}

TEST(LaneWorld, ExactlyTheRejectedEmitsAreSkippedAndStaySkipped) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_skips(*seed, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 10;
  std::uint64_t skips = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_skips(seed);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    skips += run.skips;
  }
  EXPECT_GE(skips, seeds / 4);
}

TEST(LaneWorld, ErasedEntitiesStayErased) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_erasures(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  std::uint64_t erased_notes = 0;
  for (const std::uint64_t seed : seed_batch(lane_seeds_of_a_run() / 4)) {
    const LaneRun run = run_lane_erasures(seed, LaneBug::none);
    ASSERT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    erased_notes += run.erased_notes;
  }
  EXPECT_GT(erased_notes, lane_seeds_of_a_run() / 4);
}

TEST(LaneWorld, CommitsEachEmitOnceAndInOrder) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_transactions(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 4;
  std::uint64_t emits = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_transactions(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    emits += run.emits;
  }
  EXPECT_GT(emits, 5 * seeds);
}

TEST(LaneWorld, CommitsEachEmitOnceAlthoughMarkersAreLost) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_lost_markers(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 4;
  std::uint64_t aborted = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_lost_markers(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    aborted += run.aborted_after_commit;
  }
  EXPECT_GT(aborted, seeds / 2);
}

TEST(LaneWorld, RetriedTurnsRunOnceAndInOrder) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_retried_turns(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  for (const std::uint64_t seed : seed_batch(lane_seeds_of_a_run() / 4)) {
    const LaneRun run = run_lane_retried_turns(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
  }
}

TEST(LaneWorld, CircuitBreakersLoseNothing) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_breakers(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 10;
  std::uint64_t trips = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_breakers(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    trips += run.breaker_trips;
  }
  std::cout << seeds << " seeds, " << trips << " trips\n";
  EXPECT_GT(trips, seeds);
}

TEST(LaneWorld, KeepsTheGuaranteesOfPipelines) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_pipelines(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 5;
  std::uint64_t answers = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_pipelines(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    answers += run.answers;
  }
  EXPECT_GT(answers, 10 * seeds);
}

TEST(LaneWorld, RepeatsRetryingAsksUnderOneRequestId) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_retries(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  for (const std::uint64_t seed : seed_batch(1 + lane_seeds_of_a_run() / 20)) {
    const LaneRun run = run_lane_retries(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
  }
}

TEST(LaneWorld, KeepsTheGuaranteesUnderBackPressure) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_floods(*seed, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  bool was_blocked = false;
  for (const std::uint64_t seed : seed_batch(1 + lane_seeds_of_a_run() / 200)) {
    const LaneRun run = run_lane_floods(seed);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    was_blocked = was_blocked || run.was_blocked;
  }
  EXPECT_TRUE(was_blocked);
}

TEST(LaneWorld, HoldsWhileTheModuleIsReplaced) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_replacements(*seed, LaneBug::none, tests::BuildBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = lane_seeds_of_a_run() / 2;
  std::uint64_t replacements = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_replacements(seed, LaneBug::none, tests::BuildBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    replacements += run.replacements;
  }
  std::cout << seeds << " seeds, " << replacements << " replacements\n";
  EXPECT_GT(replacements, seeds / 2);
}

TEST(LaneWorld, HoldsWhileAGenerationOnTrialFailsTurns) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_replacements(*seed, LaneBug::none, tests::BuildBug::turns_fail, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  for (const std::uint64_t seed : seed_batch(lane_seeds_of_a_run() / 4)) {
    const LaneRun run = run_lane_replacements(seed, LaneBug::none, tests::BuildBug::turns_fail);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
  }
}

TEST(LaneWorld, HoldsWhenStandbysTakeOver) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_standbys(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  // Five consecutive seeds share a plan, and plans differ widely in their number of takeovers.
  const std::uint64_t seeds = seed_count({.regular = 200, .sampled = 20});
  std::uint64_t continued = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_standbys(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    continued += run.continued;
  }
  std::cout << seeds << " seeds, " << continued << " recoveries that continued a read-ahead\n";
  EXPECT_GT(continued, 4 * seeds);
}

TEST(LaneWorld, HoldsWhenTurnsSpanSeveralRecords) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_fragments(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  const std::uint64_t seeds = seed_count({.regular = 200, .sampled = 20});
  std::uint64_t torn = 0;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const LaneRun run = run_lane_fragments(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    torn += run.torn;
  }
  std::cout << seeds << " seeds, " << torn << " logs that ended inside a record\n";
  EXPECT_GT(torn, seeds / 10);
}

TEST(LaneWorld, HoldsWhenStateIsLargerThanMemory) {
  if (const auto seed = lane_seed_to_trace()) {
    const LaneRun run = run_lane_large_state(*seed, LaneBug::none, &std::cout);
    ASSERT_TRUE(run.breaches.empty()) << run.breaches.front();
    return;
  }
  StoreCoverage coverage;
  for (const std::uint64_t seed : seed_batch(seed_count({.regular = 60, .sampled = 12}))) {
    const LaneRun run = run_lane_large_state(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
    coverage += run.coverage;
  }
  std::cout << coverage << "\n";
  EXPECT_TRUE(coverage.is_complete());
}

// Beyond those of every run.
TEST(LaneWorld, HoldsOverSeedsThatOnceFailed) {
  for (const std::uint64_t seed : {2'947ULL, 5'673ULL, 23'929ULL, 87'591ULL}) {
    const LaneRun run = run_lanes(seed, LaneBug::none);
    EXPECT_TRUE(run.breaches.empty()) << "seed " << seed << ": " << run.breaches.front();
  }
  // An entity asks between two slices of its shard's stop.
  const LaneRun run = run_lane_pipelines(125, LaneBug::none);
  EXPECT_TRUE(run.breaches.empty()) << run.breaches.front();
  // A release reaches a standby in the middle of a checkpoint.
  EXPECT_EQ(run_lane_standbys(136, LaneBug::none).breaches, std::vector<std::string>{});
  // More reminders are due than fit into memory.
  EXPECT_EQ(run_lanes_that_close(63).breaches, std::vector<std::string>{});
  // A shard drops its stored ids before its recovery finds the store outdated.
  EXPECT_EQ(run_lane_erasures(101, LaneBug::none).breaches, std::vector<std::string>{});
}

TEST(LaneWorld, ReplaysToTheBit) {
  for (std::uint64_t seed = 1; seed <= lane_seeds_to_replay(); ++seed) {
    const LaneRun once = run_lanes(seed, LaneBug::none);
    EXPECT_EQ(once.hash, run_lanes(seed, LaneBug::none).hash) << "seed " << seed;
    EXPECT_NE(once.hash, run_lanes(seed + 1, LaneBug::none).hash);
  }
}

}  // namespace
}  // namespace shoal::sim
