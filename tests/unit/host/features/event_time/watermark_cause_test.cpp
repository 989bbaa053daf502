// Goal: a hold on a watermark is reported exactly if it needs attention. Method: made-up evidence and times.
#include "host/features/event_time/watermark_cause.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

using management::WatermarkHold;

TEST(WatermarkCause, ABackfillIsStuckOnlyWithoutProgress) {
  PartitionEvidence partition{
      .name = "fares/3", .watermark_ms = 0, .leading_ms = 1'000'000, .lag_records = 500, .lag_ms = 90'000};
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
  partition.quiet_ms = 500;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::stuck);
  partition.blocker = engine::Blocker::aligned;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
}

TEST(WatermarkCause, TimesMayBeCoarseButNotFrozen) {
  PartitionEvidence partition{
      .name = "fares/3", .watermark_ms = 0, .leading_ms = 0, .unchanged_ms = 3'500'000, .is_receiving = true};
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
  partition.unchanged_ms = 3'700'000;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::waiting);
  partition.leading_ms = 3'600'000;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::stuck);
}

TEST(WatermarkCause, TimestampsBelowTheWatermarkAreReported) {
  PartitionEvidence partition{
      .name = "fares/3", .watermark_ms = 5'000'000, .is_receiving = true, .timestamp_ms = 5'000'000};
  partition.rules.kind = config::RecordTime::message;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
  partition.timestamp_ms = 5'000;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::waiting);
}

TEST(WatermarkCause, AnIdlePartitionIsReportedOnlyIfAnAlarmWaitsForInput) {
  PartitionEvidence partition{.name = "fares/3", .watermark_ms = 0, .is_idle = true};
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
  partition.alarm_ms = 60'000;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::waiting);
  partition.rules.idle_partitions = config::IdlePartitions::clock;
  EXPECT_EQ(explain_partition_hold(partition).state, WatermarkHold::State::normal);
}

TEST(WatermarkCause, AlarmsAndTellsAreStuckOnlyWithoutProgress) {
  HoldWatch watch;
  const auto state_at = [&watch](std::int64_t now_ms, const engine::OutputHold& hold) {
    watch.observe(1, now_ms);
    watch.observe_holds({hold});
    return watch.confirm(WatermarkHold::State::stuck, 60);
  };
  EXPECT_EQ(state_at(100, {.entity = "a"}), WatermarkHold::State::normal);
  EXPECT_EQ(state_at(200, {.entity = "b"}), WatermarkHold::State::normal);
  EXPECT_EQ(state_at(300, {.entity = "b"}), WatermarkHold::State::stuck);
  EXPECT_EQ(state_at(400, {.acknowledged = 1}), WatermarkHold::State::normal);
  EXPECT_EQ(state_at(500, {.acknowledged = 2}), WatermarkHold::State::normal);
  EXPECT_EQ(state_at(600, {.acknowledged = 2}), WatermarkHold::State::stuck);
}

TEST(WatermarkCause, OnlyPlausibleTimestampsAreTakenForSeconds) {
  constexpr std::chrono::milliseconds now(1'800'000'000'000);
  EXPECT_TRUE(is_in_seconds(1'800'003'600, now));
  for (const std::int64_t timestamp : {-1L, 60'000L, 1'900'000'000L, now.count(), INT64_MAX})
    EXPECT_FALSE(is_in_seconds(timestamp, now)) << timestamp;
}

TEST(WatermarkCause, AnEmptyPartitionIsNoIssueInAnEmptyTopic) {
  EXPECT_EQ(explain_partition_hold({.name = "fares/3"}).state, WatermarkHold::State::normal);
  EXPECT_EQ(explain_partition_hold({.name = "fares/3", .leading_ms = 5}).state, WatermarkHold::State::stuck);
}

TEST(WatermarkCause, AHoldMustLastWhileTheWatermarkStandsStill) {
  using enum WatermarkHold::State;
  struct Step {
    std::int64_t now_ms;
    std::int64_t watermark_ms;
    WatermarkHold::State found;
    WatermarkHold::State reported;
  };
  HoldWatch watch;
  for (const Step& step : {Step{100, 1, stuck, normal},
                           {200, 2, stuck, normal},
                           {300, 2, normal, normal},
                           {310, 2, stuck, normal},
                           {370, 2, waiting, waiting},
                           {380, 2, stuck, waiting},
                           {440, 2, stuck, stuck},
                           {450, 3, stuck, normal}}) {
    watch.observe(step.watermark_ms, step.now_ms);
    EXPECT_EQ(watch.confirm(step.found, 60), step.reported) << step.now_ms;
  }
}

}  // namespace
}  // namespace shoal::control
