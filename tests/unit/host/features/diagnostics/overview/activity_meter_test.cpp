// Goal: a host's counters become rates, and an hour of totals. Method: samples with made-up times.
#include "host/features/diagnostics/overview/activity_meter.hpp"

#include <gtest/gtest.h>

namespace shoal::management {
namespace {

constexpr std::int64_t meter_epoch_ms = 1'700'000'000'000;

// A host that has read `records` records by `time_ms`. It runs shard 1 of 2, which two partitions feed.
ActivitySample sample_at(std::int64_t time_ms, std::uint64_t records, double lag_seconds = 0) {
  ActivitySample sample{time_ms, meter_epoch_ms + time_ms};
  SourceStatus& source = sample.status.sources.emplace_back();
  source.name = "flights";
  source.type = "aircraft";
  source.in_total = records;
  source.done_total = records / 2;
  source.partitions = {{"flights", 1, {}, {}, {}, 5, lag_seconds}, {"flights", 3, {}, {}, {}, 2, {}}};
  sample.status.sinks.push_back({"alerts", "out", records / 10});
  sample.status.types.push_back({"aircraft", "flying", 2});
  sample.status.record_dead_letters["undecodable"] = records / 100;
  sample.modules.push_back({"flying", "1.0.0", "", "", "", 2, {}});
  sample.shards["aircraft"] = {{false, 9, 9}, {true, records * 1'000, 12}};
  if (records > 1'000) sample.edges[{"aircraft", Edge::Kind::messages, "airport"}] = 6;
  sample.edges[{"aircraft", Edge::Kind::records, "alerts"}] = records / 10;
  return sample;
}

TEST(ActivityMeter, RatesCoverTheTimeBetweenTwoSamples) {
  ActivityMeter meter;
  meter.add(sample_at(0, 1'000));
  EXPECT_EQ(meter.report().totals.records_in, 0);
  EXPECT_FALSE(meter.accepts(999));
  meter.add(sample_at(2'000, 5'000, 1.5));
  const HostReport& report = meter.report();
  EXPECT_EQ(report.totals.records_in, 2'000);
  EXPECT_EQ(report.totals.records_done, 1'000);
  EXPECT_EQ(report.totals.dead_letters, 20);
  EXPECT_EQ(report.totals.lag_ms, 1'500U);
  EXPECT_EQ(report.sinks.at(0).emitted, 200);
  EXPECT_EQ(report.edges.at(0).rate, 3) << "a new edge";
  EXPECT_EQ(report.edges.at(1).rate, 200);
  EXPECT_EQ(report.types.at(0).version, "1.0.0");
  ASSERT_EQ(report.shards.size(), 1U);
  EXPECT_EQ(report.shards[0].shard, 1U);
  EXPECT_EQ(report.shards[0].lag, 7U);
  EXPECT_EQ(report.shards[0].work_us, 2'000U);
  EXPECT_EQ(report.shards[0].entities, 12U);
  meter.add(sample_at(3'000, 10));
  EXPECT_EQ(meter.report().totals.records_in, 0) << "a counter that was reset";
}

TEST(ActivityMeter, AHostIsRejectingForAMinuteAfterADeadLetter) {
  ActivityMeter meter;
  const auto is_rejecting = [&meter](std::int64_t time_ms, std::uint64_t records) {
    meter.add(sample_at(time_ms, records));
    return meter.report().is_rejecting;
  };
  EXPECT_FALSE(is_rejecting(0, 0));
  EXPECT_TRUE(is_rejecting(1'000, 100));
  EXPECT_TRUE(is_rejecting(2'000, 100));
  EXPECT_TRUE(is_rejecting(60'000, 100));
  EXPECT_FALSE(is_rejecting(61'000, 100));
}

TEST(ActivityMeter, OnlyOpenShardsCountAsStored) {
  ActivitySample sample = sample_at(0, 0);
  sample.shards["aircraft"] = {{false, 0, 0, 1, 2}, {true, 0, 0, 10, 20}, {true, 0, 0, 100, 200}};
  ActivityMeter meter;
  meter.add(sample);
  EXPECT_EQ(meter.report().types.at(0).stored_entities, 110U);
  EXPECT_EQ(meter.report().types.at(0).journal_bytes, 220U);
}

TEST(ActivityMeter, ReportsOnlyTheWorstIssues) {
  ActivitySample sample = sample_at(0, 0);
  for (int index = 0; index < 20; ++index) sample.status.issues.push_back({"code", std::to_string(index)});
  sample.status.issues.back().severity = HealthIssue::Level::error;
  ActivityMeter meter;
  meter.add(sample);
  EXPECT_EQ(meter.report().issues.at(0).message, "19");
  EXPECT_EQ(meter.report().issues.size(), ActivityMeter::issues_max);
  EXPECT_EQ(meter.report().issues_omitted, 20 - ActivityMeter::issues_max);
}

TEST(ActivityMeter, APeriodHasTheMeanRateAndTheLargestLagHoweverOftenItIsSampled) {
  ActivityMeter meter;
  meter.add(sample_at(0, 0));
  meter.add(sample_at(1'000, 1'000, 4));
  EXPECT_FALSE(meter.is_due(meter_epoch_ms + 9'999));
  EXPECT_TRUE(meter.is_due(meter_epoch_ms + 10'000));
  meter.add(sample_at(10'000, 1'000, 1));
  ASSERT_EQ(meter.history().size(), 1U);
  EXPECT_NEAR(meter.history()[0].totals.records_in, 100, 1e-6);
  EXPECT_EQ(meter.history()[0].totals.lag_ms, 4'000U);
}

TEST(ActivityMeter, KeepsAnHourEvenIfTheClockJumps) {
  ActivityMeter meter;
  for (std::int64_t time_ms = 0; time_ms <= 5'000'000; time_ms += 10'000) meter.add(sample_at(time_ms, 0));
  EXPECT_EQ(meter.history().size(), 361U);
  ActivitySample earlier = sample_at(5'010'000, 0);
  earlier.unix_ms -= 600'000;
  meter.add(earlier);
  EXPECT_EQ(meter.history().size(), 302U);
  EXPECT_TRUE(std::ranges::is_sorted(meter.history(), {}, &PeriodTotals::period));
}

}  // namespace
}  // namespace shoal::management
