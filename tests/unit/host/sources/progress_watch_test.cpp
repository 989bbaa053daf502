// Goal: only what waits and stands still is stuck. Method: looks at given times.
#include "host/sources/progress_watch.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

using namespace std::chrono_literals;

class ProgressWatchTest : public testing::Test {
 protected:
  std::uint64_t update(std::uint64_t waiting, std::uint64_t progress, std::chrono::seconds after) {
    watch_.update(waiting, progress, start_ + after);
    return watch_.stuck();
  }
  ProgressWatch watch_{10s};
  ProgressWatch::Clock::time_point start_{};
};

TEST_F(ProgressWatchTest, WhatDoesNotGoOnIsStuck) {
  EXPECT_EQ(update(0, 5, 0s), 0U);
  EXPECT_EQ(update(3, 5, 1s), 0U);
  EXPECT_EQ(update(4, 5, 9s), 0U);
  EXPECT_EQ(update(4, 5, 10s), 4U);
  EXPECT_EQ(watch_.quiet(), 10s);
}

TEST_F(ProgressWatchTest, AnyProgressBeginsTheTimeAnew) {
  update(3, 5, 0s);
  EXPECT_EQ(update(3, 5, 10s), 3U);
  EXPECT_EQ(update(3, 6, 11s), 0U);
  EXPECT_EQ(update(3, 6, 20s), 0U);
  EXPECT_EQ(update(3, 6, 21s), 3U);
  EXPECT_EQ(update(0, 9, 22s), 0U);
}

TEST_F(ProgressWatchTest, NothingIsNotStuck) {
  EXPECT_EQ(update(0, 5, 0s), 0U);
  EXPECT_EQ(update(0, 5, 100s), 0U);
  EXPECT_EQ(update(1, 5, 101s), 0U);
}

}  // namespace
}  // namespace shoal::sources
