// Goal: the transport's thread spins only where that pays. Method: batches and yields at given times.
#include "cluster/transport/spin.hpp"

#include <gtest/gtest.h>

namespace shoal::transport {
namespace {

// Two batches, the second at `now_us`.
bool spins_after_two(Spin& spin, std::int64_t now_us, std::int64_t apart_us = 10) {
  spin.carried(now_us - apart_us);
  spin.carried(now_us);
  return spin.goes_on(now_us);
}

TEST(SpinTest, FollowsBatchesThatAreCloseToEachOther) {
  Spin spin(100);
  EXPECT_FALSE(spins_after_two(spin, 10'000, Spin::close_us));
  EXPECT_TRUE(spins_after_two(spin, 20'000, Spin::close_us - 1));
  EXPECT_TRUE(spin.goes_on(20'099));
  EXPECT_FALSE(spin.goes_on(20'100));
}

TEST(SpinTest, ZeroTurnsItOff) {
  Spin spin(0);
  EXPECT_FALSE(spins_after_two(spin, 10'000));
}

TEST(SpinTest, BacksOffWhenAnotherThreadHasHeldTheCore) {
  Spin spin(5'000);
  ASSERT_TRUE(spins_after_two(spin, 10'000));
  spin.yielded(10'000, 10'050);
  EXPECT_TRUE(spin.goes_on(10'050));
  spin.yielded(11'000, 14'000);
  EXPECT_FALSE(spin.goes_on(14'000));
  EXPECT_FALSE(spins_after_two(spin, 14'000 + Spin::backoff_us_min - 100));
  EXPECT_TRUE(spins_after_two(spin, 14'000 + Spin::backoff_us_min));
}

TEST(SpinTest, BacksOffLongerWhileTheCoreIsNeverFree) {
  Spin spin(100);
  std::int64_t now_us = 1'000'000;
  const auto backoff_after_long_yield = [&] {
    spin.yielded(now_us, now_us + 3'000);
    now_us += 3'000;
    const std::int64_t from_us = now_us;
    while (!spins_after_two(spin, now_us)) now_us += 500;
    return now_us - from_us;
  };
  for (std::int64_t backoff_us = Spin::backoff_us_min; backoff_us < Spin::backoff_us_max; backoff_us *= 2)
    EXPECT_EQ(backoff_after_long_yield(), backoff_us);
  EXPECT_EQ(backoff_after_long_yield(), Spin::backoff_us_max);
  now_us += Spin::backoff_us_min;
  EXPECT_EQ(backoff_after_long_yield(), Spin::backoff_us_min);
}

}  // namespace
}  // namespace shoal::transport
