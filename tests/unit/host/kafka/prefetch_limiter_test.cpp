// Goal: partitions take turns when their queues exceed the budget, and none starves. Method: queue lengths
// and time are set by hand.
#include "host/kafka/prefetch_limiter.hpp"

#include <gtest/gtest.h>

#include <array>

namespace shoal::kafka {
namespace {

class PrefetchLimiterTest : public testing::Test {
 protected:
  using Slots = std::vector<PartitionSlot>;
  static constexpr PartitionSlot slot_a{0}, slot_b{1}, slot_c{2};

  PrefetchLimiterTest() {
    for (const PartitionSlot slot : {slot_a, slot_b, slot_c}) limiter_.add(slot);
  }
  PrefetchLimiter::Decision check_after(int ms) {
    now_ += std::chrono::milliseconds(ms);
    return limiter_.check(now_, [this](PartitionSlot slot) {
      return PrefetchLimiter::Backlog{lengths_.at(slot.value), are_behind_, payloads_.at(slot.value)};
    });
  }
  void take(PartitionSlot slot, std::size_t bytes) {
    shoal_record record{};
    record.value.size = bytes;
    limiter_.taken(slot, {&record, 1});
  }

  PrefetchLimiter limiter_{480'000};  // 1,000 empty records
  std::array<std::size_t, 3> lengths_{};
  std::array<std::optional<std::size_t>, 3> payloads_{};
  bool are_behind_ = false;
  PrefetchLimiter::TimePoint now_{};
};

TEST_F(PrefetchLimiterTest, CountsOverheadAndValues) {
  lengths_ = {10, 490, 490};
  EXPECT_EQ(check_after(10).suspend, Slots{});
  take(slot_c, 100);
  EXPECT_EQ(check_after(10).suspend, Slots{slot_b});
}

TEST_F(PrefetchLimiterTest, CountsTheBytesOfBatchesThatWereNeverRead) {
  lengths_ = {1, 1, 1};
  payloads_ = {100, 230'000, 230'000};
  EXPECT_EQ(check_after(10).suspend, Slots{});
  payloads_[2] = 260'000;
  EXPECT_EQ(check_after(10).suspend, Slots{slot_b});
}

TEST_F(PrefetchLimiterTest, PartitionsOfOneJoinDoNotSuspendEachOther) {
  for (const PartitionSlot slot : {slot_a, slot_b}) {
    limiter_.remove(slot);
    limiter_.add(slot, Partition{0});
  }
  lengths_ = {5'000, 5'000, 5'000};
  EXPECT_EQ(check_after(10).suspend, (Slots{slot_c, slot_a}));
  limiter_.taken(slot_a, {});
  EXPECT_EQ(check_after(2'000).resume, slot_a);
  EXPECT_EQ(check_after(10).suspend, Slots{});
}

TEST_F(PrefetchLimiterTest, OversizedBatchesTakeTurns) {
  lengths_ = {5'000, 5'000, 5'000};
  EXPECT_EQ(check_after(10).suspend, (Slots{slot_a, slot_b}));
  limiter_.taken(slot_b, {});
  limiter_.taken(slot_a, {});
  EXPECT_FALSE(check_after(10).resume);
  EXPECT_EQ(check_after(1'000).resume, slot_a);
  EXPECT_EQ(check_after(10).suspend, Slots{slot_c});
  lengths_[0] = 0;
  EXPECT_EQ(check_after(10).resume, slot_b);
  EXPECT_FALSE(limiter_.has_waiting());
  EXPECT_FALSE(check_after(60'000).resume) << "the lane has not asked for the third partition";
}

TEST_F(PrefetchLimiterTest, AnOverrunSuspendsAPartitionThatIsBehindBeforeItsBatchArrivesButOnlyOnce) {
  are_behind_ = true;
  lengths_ = {0, 5'000, 0};
  EXPECT_EQ(check_after(10).suspend, Slots{});
  lengths_ = {0, 5'000, 5'000};
  EXPECT_EQ(check_after(10).suspend, (Slots{slot_a, slot_b}));
  limiter_.taken(slot_a, {});
  limiter_.taken(slot_b, {});
  EXPECT_EQ(check_after(2'000).resume, slot_a);
  EXPECT_EQ(check_after(2'000).resume, slot_b);
  EXPECT_EQ(check_after(10).suspend, Slots{slot_c});
}

TEST_F(PrefetchLimiterTest, MemoryIsReservedForAResumedPartitionsBatchUntilATimeout) {
  are_behind_ = true;
  lengths_ = {5'000, 5'000, 5'000};
  EXPECT_EQ(check_after(10).suspend, (Slots{slot_a, slot_b}));
  lengths_ = {};
  limiter_.taken(slot_a, {});
  limiter_.taken(slot_b, {});
  EXPECT_EQ(check_after(10).resume, slot_a);
  EXPECT_FALSE(check_after(90).resume);
  EXPECT_EQ(check_after(10).resume, slot_b);
}

TEST_F(PrefetchLimiterTest, AnUnreadQueueDoesNotPinTheResponsesOfOthers) {
  lengths_ = {1, 1, 0};
  for (int i = 0; i < 480; ++i) take(slot_b, 1'000);
  EXPECT_EQ(check_after(10).suspend, Slots{});
  take(slot_b, 1'000);
  EXPECT_EQ(check_after(10).suspend, Slots{slot_a});
}

}  // namespace
}  // namespace shoal::kafka
