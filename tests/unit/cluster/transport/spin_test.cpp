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

TEST(SpinTest, RestsWhenAnotherThreadHasKeptTheCore) {
  Spin spin(5'000);
  ASSERT_TRUE(spins_after_two(spin, 10'000));
  spin.yielded(10'000, 10'050);
  EXPECT_TRUE(spin.goes_on(10'050));
  spin.yielded(11'000, 14'000);
  EXPECT_FALSE(spin.goes_on(14'000));
  EXPECT_FALSE(spins_after_two(spin, 313'000));
  EXPECT_TRUE(spins_after_two(spin, 315'000));

  spin.yielded(400'000, 60'000'000);
  EXPECT_TRUE(spins_after_two(spin, 60'000'000 + Spin::rest_us_max));
}

}  // namespace
}  // namespace shoal::transport
