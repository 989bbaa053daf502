// Goal: slow commits are reported without flapping, and other pauses are not taken for them. Method: samples
// at chosen times.
#include "host/features/diagnostics/slow_commits.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

TEST(SlowCommits, SyncsOfFourSecondsAreReportedUntilTheyHaveEnded) {
  SlowCommits commits(2);
  constexpr std::int64_t end_ms = 60'000;
  for (std::int64_t now_ms = 0; now_ms < end_ms; now_ms += 100) {
    commits.add({LaneIndex{0}, now_ms % 4'000, now_ms});
    commits.add({LaneIndex{1}, 0, now_ms});
    ASSERT_EQ(commits.recent(now_ms).has_value(), now_ms > SlowCommits::threshold_ms) << now_ms;
  }
  EXPECT_EQ(commits.recent(end_ms), SlowCommits::Delay{3'900});
  EXPECT_EQ(commits.recent(end_ms + SlowCommits::retention_ms), std::nullopt);
}

TEST(SlowCommits, AFrozenProcessAndAHungLaneAreNoSlowCommits) {
  SlowCommits commits(1);
  std::int64_t now_ms = 0;
  for (const std::int64_t delay_ms : {5, 9'000, 0, 2'000, 2'000, 2'000})
    commits.add({LaneIndex{0}, delay_ms, now_ms += 100});
  EXPECT_EQ(commits.recent(now_ms), std::nullopt);
}

TEST(SlowCommits, TheOwnQueueIsBlamedOnlyIfTheStorageAnswers) {
  SlowCommits commits(1);
  commits.add({.lane = {}, .delay_ms = 600, .now_ms = 100, .queued_ms = 600});
  EXPECT_EQ(commits.recent(100), std::nullopt);
  commits.add({.lane = {}, .delay_ms = 8, .now_ms = 200, .queued_ms = 600});
  EXPECT_EQ(commits.recent(200), (SlowCommits::Delay{600, true}));
  EXPECT_EQ(commits.recent(200 + SlowCommits::retention_ms), std::nullopt);
}

}  // namespace
}  // namespace shoal::control
