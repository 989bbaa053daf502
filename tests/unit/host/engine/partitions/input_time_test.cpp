// Goal: the input time advances under a lasting lag, and never passes a record that is still to be consumed.
// Method: examples.
#include "host/engine/partitions/input_time.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

TEST(InputTimeLedger, ItFollowsAConsumerThatNeverCatchesUp) {
  InputTime time;
  for (std::int64_t now_ms = 100; now_ms < 200; ++now_ms) {
    time.probed({now_ms, Offset{now_ms}});
    const std::int64_t reached_ms = time.advance_ms(Offset{now_ms - 10});
    EXPECT_LE(reached_ms, now_ms - 10);
    EXPECT_GE(reached_ms, now_ms < 110 ? 0 : now_ms - 20);
  }
}

TEST(InputTimeLedger, ItSurvivesARewindAndARecreatedTopic) {
  InputTime time;
  time.probed({1, Offset{50}});
  EXPECT_EQ(time.advance_ms(Offset{50}), 1);
  time.probed({2, Offset{90}});
  EXPECT_EQ(time.advance_ms(Offset{40}), 0);
  EXPECT_EQ(time.advance_ms(Offset{60}), 1);
  time.probed({3, Offset{5}});
  EXPECT_EQ(time.advance_ms(Offset{5}), 3);
}

}  // namespace
}  // namespace shoal::engine
