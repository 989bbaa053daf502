// Goal: only a partition whose records do not arrive gets the long wait, and not for ever. Method: a clock.
#include "journal/kafka/fetch_wait.hpp"

#include <gtest/gtest.h>

namespace shoal::journal {
namespace {

using namespace std::chrono_literals;

class FetchStallTest : public testing::Test {
 protected:
  using enum FetchStall::State;

  bool after(std::chrono::milliseconds time, FetchStall::State state, std::int64_t position) {
    return stall_.check(state, Offset(position), now_ += time);
  }

  FetchStall stall_;
  FetchStall::TimePoint now_;
};

TEST_F(FetchStallTest, ProgressIdlenessAndBackPressureAreNoStalls) {
  for (const FetchStall::State state : {at_end, at_end, supplied, supplied, starved})
    EXPECT_FALSE(after(1h, state, 0));
  EXPECT_FALSE(after(1h, starved, 1));
  EXPECT_FALSE(after(999ms, starved, 1));
}

TEST_F(FetchStallTest, TheLongWaitLastsTenSecondsOrUntilTheEnd) {
  EXPECT_FALSE(after(0s, starved, 0));
  EXPECT_TRUE(after(1s, starved, 0));
  EXPECT_TRUE(after(9s, supplied, 5));
  EXPECT_FALSE(after(1s, starved, 6));
  EXPECT_TRUE(after(1s, starved, 6));
  EXPECT_FALSE(after(1ms, at_end, 7));
}

}  // namespace
}  // namespace shoal::journal
