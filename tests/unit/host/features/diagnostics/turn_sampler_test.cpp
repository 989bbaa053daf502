// Goal: the sampler attributes the threads' time to entities, and tells one long turn from many short ones.
// Method: the test enters and leaves turns between the samples.
#include "host/features/diagnostics/turn_sampler.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

TEST(TurnSampler, SharesCoverOnlyTheWindow) {
  engine::TurnWatch watch;
  TurnSampler sampler({&watch}, 100);
  for (std::int64_t now_ms = 0; now_ms < 200; ++now_ms) {
    if (now_ms % 4 == 3) {
      sampler.sample(now_ms);
      continue;
    }
    const engine::WatchedTurn turn(watch, engine::TypeNumber{1},
                                   now_ms < 100      ? "old"
                                   : now_ms % 4 == 0 ? "cold"
                                                     : "hot");
    sampler.sample(now_ms);
  }
  const TurnSampler::Profile profile = sampler.profile();
  EXPECT_NEAR(profile.busy, 0.75, 1e-9);
  ASSERT_EQ(profile.entities.size(), 2U);
  EXPECT_EQ(profile.entities[0].entity.id(), "hot");
  EXPECT_NEAR(profile.entities[0].share, 0.5, 1e-9);
  EXPECT_TRUE(profile.running.empty());
}

TEST(TurnSampler, KnowsSinceWhenEachTurnRuns) {
  engine::TurnWatch busy;
  engine::TurnWatch hung;
  TurnSampler sampler({&busy, &hung}, 100);
  const engine::WatchedTurn long_turn(hung, engine::TypeNumber{1}, "hung");
  for (std::int64_t now_ms = 10; now_ms <= 500; now_ms += 10) {
    const engine::WatchedTurn short_turn(busy, engine::TypeNumber{1}, "busy");
    sampler.sample(now_ms);
  }
  const TurnSampler::Profile profile = sampler.profile();
  ASSERT_EQ(profile.running.size(), 2U);
  EXPECT_EQ(profile.running[0].turn.id(), "hung");
  EXPECT_EQ(profile.running[0].since_ms, 10);
  EXPECT_EQ(profile.running[1].since_ms, 500);
}

TEST(TurnSampler, TellsManyReadsOfTheStoreFromOneThatHangs) {
  constexpr std::int64_t ns_per_ms = 1'000'000;
  engine::TurnWatch watch;
  TurnSampler sampler({&watch}, 100);
  for (std::int64_t now_ms = 10; now_ms <= 500; now_ms += 10) {
    watch.enter_store(now_ms * ns_per_ms);
    if (now_ms % 50 != 0) sampler.sample(now_ms);
    watch.leave_store((now_ms + 3) * ns_per_ms);
    if (now_ms % 50 == 0) sampler.sample(now_ms);
  }
  EXPECT_NEAR(sampler.profile().store_share, 0.8, 1e-9);
  EXPECT_EQ(sampler.profile().store_read_us, 3'000);
  EXPECT_EQ(sampler.profile().store_wait_ms, 0);

  watch.enter_store(505 * ns_per_ms);
  for (std::int64_t now_ms = 510; now_ms <= 810; now_ms += 10) sampler.sample(now_ms);
  EXPECT_EQ(sampler.profile().store_wait_ms, 300);
}

}  // namespace
}  // namespace shoal::control
