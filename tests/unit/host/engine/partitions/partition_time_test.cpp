// Goal: a partition judges its records, and advances its watermark, by its contents alone. Method: made-up
// records and probes.
#include "host/engine/partitions/partition_time.hpp"

#include <gtest/gtest.h>

#include "journal/event_time.hpp"

namespace shoal::engine {
namespace {

class PartitionTimeTest : public testing::Test {
 protected:
  using Reason = DeadLetterReason;
  using IfLate = journal::Behind::IfLate;

  PartitionTimeTest() { start({config::RecordTime::timestamp, 10, 4'000}); }

  void start(const config::SourceTime& rules) {
    SourcePlan source;
    source.time = rules;
    source.time.idle_partitions = config::IdlePartitions::clock;
    source.ahead_records_max = 3;
    time_.emplace(source, std::make_shared<PartitionWatermark>(Offset{0}, -1), counters_);
  }
  Reason consume(std::int64_t timestamp_ms, std::optional<std::int64_t> message_ms = {}) {
    record_ = {};
    record_.offset = next_++;
    record_.timestamp_ms = timestamp_ms;
    record_.timing = message_ms ? SHOAL_TIMING_TIMED : SHOAL_TIMING_NONE;
    record_.event_time_ms = message_ms.value_or(0);
    time_->observe(record_, now_);
    return time_->judge(record_, now_);
  }
  // Probes once a second, and returns the watermark.
  std::int64_t probe(int times, Offset end, std::optional<Offset> finished = Offset{0}) {
    counters_.probed_uncommitted_end = end.value;
    for (int i = 0; i < times; ++i) {
      counters_.probed_ms = now_.wall_ms += 1'000;
      time_->advance_if_idle(finished);
    }
    return watermark();
  }
  std::int64_t watermark() const { return time_->watermark().newest_ms(); }
  journal::Behind behind() const { return journal::Behind(record_.behind); }

  PartitionCounters counters_;
  std::optional<PartitionTime> time_;
  PartitionTime::Now now_{100'010};
  shoal_record record_{};
  std::int64_t next_ = 0;
};

TEST_F(PartitionTimeTest, ARecordBelowItsPartitionsOrItsShardsWatermarkIsBehind) {
  EXPECT_EQ(consume(100), Reason::none);
  EXPECT_EQ(consume(90), Reason::none);
  EXPECT_TRUE(behind().empty());
  EXPECT_EQ(consume(89), Reason::none);
  EXPECT_EQ(behind(), journal::Behind::of(89, 90, IfLate::refuse));
  EXPECT_EQ(consume(-1), Reason::no_time);
  EXPECT_EQ(counters_.disorder_max_ms, 11);
  now_.shard_watermark_ms = 500;
  EXPECT_EQ(consume(499), Reason::none);
  EXPECT_EQ(behind(), journal::Behind::of(499, 500, IfLate::refuse));
}

TEST_F(PartitionTimeTest, ARecordThatIsBehindMayBeAllowedToRunIfLate) {
  start({config::RecordTime::timestamp, 0, {}, config::LateRecords::run});
  consume(100);
  EXPECT_TRUE(behind().empty());
  EXPECT_EQ(consume(99), Reason::none);
  EXPECT_EQ(record_.timing, SHOAL_TIMING_TIMED);
  EXPECT_EQ(behind(), journal::Behind::of(99, 100, IfLate::run));
  EXPECT_EQ(counters_.late, 1U);
}

TEST_F(PartitionTimeTest, TheWatermarkFollowsNeitherTheFutureNorATimeAfterTheTimestamp) {
  start({config::RecordTime::message, 10});
  consume(100, 5'000);
  EXPECT_EQ(consume(now_.wall_ms, now_.wall_ms + 60'001), Reason::none);
  time_->anticipate(Offset{next_}, 9'000, now_);
  EXPECT_EQ(watermark(), 90);
  EXPECT_EQ(counters_.future, 1U);
  consume(-1, 200);
  EXPECT_EQ(watermark(), 190);
}

TEST_F(PartitionTimeTest, RewindingAndAnticipatingChangeNoVerdict) {
  for (int pass = 0; pass < 2; ++pass) {
    next_ = 0;
    EXPECT_EQ(consume(100), Reason::none);
    time_->anticipate(Offset{next_}, 500, now_);
    EXPECT_EQ(watermark(), 490);
    EXPECT_EQ(consume(500), Reason::none);
  }
}

TEST_F(PartitionTimeTest, OnlyAFullyReadPartitionIsIdle) {
  EXPECT_EQ(probe(9, Offset{1}), -1) << "unread, unfinished, or in an open transaction";
  EXPECT_EQ(probe(9, Offset{0}, std::nullopt), -1) << "paused or failed";
  EXPECT_EQ(probe(4, Offset{0}), -1);
  probe(1, Offset{0});
  EXPECT_EQ(watermark(), now_.wall_ms - 4'010);
}

TEST_F(PartitionTimeTest, ProducersGetTheWholeTimeoutAfterAnOutage) {
  const std::int64_t before_ms = probe(5, Offset{0});
  EXPECT_EQ(probe(9, Offset{unknown_offset}), before_ms);
  EXPECT_EQ(probe(4, Offset{0}), before_ms);
  now_.wall_ms += 60'000;  // a frozen broker has answered late
  EXPECT_EQ(probe(4, Offset{0}), before_ms);
  EXPECT_GT(probe(1, Offset{0}), before_ms);
}

TEST_F(PartitionTimeTest, AlignmentLooksBackOneWindowOfRecords) {
  for (const std::int64_t time_ms : {100, 200}) consume(time_ms);
  EXPECT_EQ(time_->alignment().oldest_ms(), INT64_MIN);
  for (const std::int64_t time_ms : {300, 400}) consume(time_ms);
  EXPECT_EQ(time_->alignment().oldest_ms(), 190);
  EXPECT_EQ(time_->alignment().narrow_ms(), 390);
}

TEST(AlignmentWindow, AFullMemoryLeavesALeadOfSomeThousandRecords) {
  AlignmentWindow window(100'000);
  for (std::int64_t record = 1; record <= 150'000; ++record) window.add(record);
  EXPECT_EQ(window.oldest_ms(), 50'500);
  EXPECT_EQ(window.recent_ms(), 125'500);
  EXPECT_EQ(window.narrow_ms(), 146'500);
}

TEST(LeadWatch, FollowsOnlyWhatPrecededAProbeAndWaitsAgainAfterACommonSilence) {
  constexpr std::int64_t idle_after_ms = 3'000;
  LeadWatch watch;
  std::int64_t probed_ms = 100'000;
  const auto probe = [&](std::int64_t lead_ms) {
    return watch.follow(probed_ms += 1'000, lead_ms, idle_after_ms);
  };
  for (const std::int64_t lead_ms : {10, 20, 30}) EXPECT_EQ(probe(lead_ms), -1);
  EXPECT_EQ(probe(40), 30);
  EXPECT_EQ(watch.follow(probed_ms, 50, idle_after_ms), 30) << "the same probe";
  for (int silent = 0; silent < 10; ++silent) EXPECT_EQ(probe(40), 40);
  for (const std::int64_t lead_ms : {900, 910, 920}) EXPECT_EQ(probe(lead_ms), 40);
  EXPECT_EQ(probe(930), 920);
}

}  // namespace
}  // namespace shoal::engine
