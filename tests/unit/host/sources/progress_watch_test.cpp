// Goal: only what waits and stands still is stuck. Method: looks at given times.
#include "host/sources/progress_watch.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

using namespace std::chrono_literals;

class ProgressWatchTest : public testing::Test {
 protected:
  std::uint64_t look(std::uint64_t waiting, std::uint64_t progress, std::chrono::seconds after) {
    watch_.look(waiting, progress, start_ + after);
    return watch_.stuck();
  }
  ProgressWatch watch_{10s};
  ProgressWatch::Clock::time_point start_{};
};

TEST_F(ProgressWatchTest, WhatDoesNotGoOnIsStuck) {
  EXPECT_EQ(look(0, 5, 0s), 0U);
  EXPECT_EQ(look(3, 5, 1s), 0U);
  EXPECT_EQ(look(4, 5, 9s), 0U);
  EXPECT_EQ(look(4, 5, 10s), 4U);
  EXPECT_EQ(watch_.quiet(), 10s);
}

TEST_F(ProgressWatchTest, AnyProgressBeginsTheTimeAnew) {
  look(3, 5, 0s);
  EXPECT_EQ(look(3, 5, 10s), 3U);
  EXPECT_EQ(look(3, 6, 11s), 0U);
  EXPECT_EQ(look(3, 6, 20s), 0U);
  EXPECT_EQ(look(3, 6, 21s), 3U);
  EXPECT_EQ(look(0, 9, 22s), 0U);
}

TEST_F(ProgressWatchTest, NothingIsNotStuck) {
  EXPECT_EQ(look(0, 5, 0s), 0U);
  EXPECT_EQ(look(0, 5, 100s), 0U);
  EXPECT_EQ(look(1, 5, 101s), 0U);
}

}  // namespace
}  // namespace shoal::sources
