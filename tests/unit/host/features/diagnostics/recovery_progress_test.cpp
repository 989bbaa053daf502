// Goal: a recovery's percentage and remaining time follow its replay. Method: made-up samples.
#include "host/features/diagnostics/recovery_progress.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

TEST(RecoveryProgress, TheClaimsDoNotCountTowardsTheSpeed) {
  RecoveryProgress progress;
  progress.add({1'000, 4, 4});
  progress.add({21'000, 4, 4});
  EXPECT_EQ(progress.status()->percent, 0U);
  EXPECT_EQ(progress.status()->seconds_left, std::nullopt);
  progress.add({26'000, 4, 3.5});
  progress.add({31'000, 3, 3});
  EXPECT_EQ(progress.status()->shards, 3U);
  EXPECT_EQ(progress.status()->percent, 25U);
  EXPECT_EQ(progress.status()->seconds, 30);
  EXPECT_EQ(progress.status()->seconds_left, 30);
}

TEST(RecoveryProgress, AShardThatArrivesAddsToTheRest) {
  RecoveryProgress progress;
  progress.add({0, 1, 1});
  progress.add({10'000, 1, 0.5});
  progress.add({10'000, 2, 1.5});
  EXPECT_EQ(progress.status()->percent, 25U);
  EXPECT_EQ(progress.status()->seconds_left, 30);
}

TEST(RecoveryProgress, AStalledReplayPromisesNothing) {
  RecoveryProgress progress;
  progress.add({0, 1, 1});
  progress.add({10'000, 1, 0.5});
  progress.add({60'000, 1, 0.5});
  EXPECT_EQ(progress.status()->percent, 50U);
  EXPECT_EQ(progress.status()->seconds_left, std::nullopt);
}

TEST(RecoveryProgress, TheNextRecoveryStartsAfresh) {
  RecoveryProgress progress;
  progress.add({0, 1, 1});
  progress.add({10'000, 1, 0.5});
  progress.add({20'000, 0, 0});
  EXPECT_FALSE(progress.status());
  progress.add({50'000, 1, 1});
  EXPECT_EQ(progress.status()->percent, 0U);
  EXPECT_EQ(progress.status()->seconds, 0);
}

}  // namespace
}  // namespace shoal::control
