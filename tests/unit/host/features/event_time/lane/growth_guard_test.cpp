// Goal: a watermark takes effect only after a count of partitions that began later. Method: made-up times.
#include "host/features/event_time/lane/growth_guard.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace shoal::engine {
namespace {

TEST(GrowthGuard, ACountConfirmsOnlyEarlierWatermarks) {
  using Outcome = std::pair<std::int64_t, bool>;
  GrowthGuard guard;
  const auto limit = [&guard](std::int64_t watermark_ms, const GrowthGuard::Times& times) {
    const bool asks = guard.limit({&watermark_ms, 1}, times);
    return Outcome(watermark_ms, asks);
  };
  EXPECT_EQ(limit(100, {10, 5}), Outcome(-1, true));
  EXPECT_EQ(limit(200, {20, 9}), Outcome(-1, false));
  EXPECT_EQ(limit(300, {30, 11}), Outcome(100, true));
  EXPECT_EQ(limit(300, {40, 31}), Outcome(300, false)) << "a quiet source makes no requests";
  EXPECT_EQ(limit(400, {50, 31}), Outcome(300, true));
  EXPECT_EQ(limit(-1, {60, 51}), Outcome(-1, false)) << "the count has found a new partition";
  EXPECT_EQ(limit(350, {70, 51}), Outcome(-1, true));
  EXPECT_EQ(limit(500, {80, INT64_MAX}), Outcome(500, false)) << "a source that names its partitions";
}

}  // namespace
}  // namespace shoal::engine
