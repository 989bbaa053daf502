// Goal: only a steady flow makes records wait at the broker. Method: takes at chosen times.
#include "host/kafka/fetch_pacer.hpp"

#include <gtest/gtest.h>

namespace shoal::kafka {
namespace {

using namespace std::chrono_literals;

class FetchPacerTest : public testing::Test {
 protected:
  static constexpr std::size_t queue_bytes = 8 * 1024 * 1024;

  FetchWait take_after(std::chrono::milliseconds pause, std::size_t bytes = 1'000) {
    pacer_.taken(PartitionSlot{3}, bytes, now_ += pause);
    return pacer_.wait(now_);
  }

  FetchPacer pacer_{50ms, queue_bytes};
  FetchPacer::TimePoint now_ = FetchPacer::TimePoint() + 1h;
};

TEST_F(FetchPacerTest, LoneRecordsNeverWait) {
  for (int record = 0; record < 5; ++record) EXPECT_EQ(take_after(200ms), FetchWait{500ms});
}

TEST_F(FetchPacerTest, AFlowIsGatheredUntilItEnds) {
  take_after(0ms);
  for (int record = 0; record < 5; ++record) EXPECT_EQ(take_after(55ms), (FetchWait{50ms, 64 * 1024}));
  EXPECT_EQ(pacer_.wait(now_ + 100ms), FetchWait{500ms});
}

TEST_F(FetchPacerTest, OnlyALightFlowIsGatheredForALongerBeat) {
  pacer_.set_beat(200ms);
  take_after(0ms);
  for (int record = 0; record < 5; ++record) EXPECT_EQ(take_after(205ms).time, 200ms);
  EXPECT_EQ(take_after(205ms, queue_bytes / 32).time, 50ms) << "the queue could run empty within a beat";
  EXPECT_EQ(take_after(55ms, queue_bytes / 8).time, 10ms);
  take_after(1s);
  EXPECT_EQ(take_after(205ms).time, 200ms);
  pacer_.set_beat(50ms);
  EXPECT_EQ(pacer_.wait(now_).time, 50ms);
}

TEST_F(FetchPacerTest, ABacklogAndANewAssignmentShortenTheWait) {
  EXPECT_EQ(take_after(0ms, queue_bytes / 8).time, 10ms);
  pacer_.assigned(now_ += 10s);
  EXPECT_EQ(pacer_.wait(now_).time, 10ms);
}

TEST_F(FetchPacerTest, WithoutLatencyNoRecordWaits) {
  pacer_ = FetchPacer(0ms, queue_bytes);
  for (int record = 0; record < 5; ++record) EXPECT_EQ(take_after(1ms).bytes_min, 1U);
}

}  // namespace
}  // namespace shoal::kafka
