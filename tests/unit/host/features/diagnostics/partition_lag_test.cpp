// Goal: a partition's lag is the age of its oldest unfinished record, and harmless situations never make it
// late. Method: samples of a simulated partition, twice per simulated second.
#include "host/features/diagnostics/partition_lag.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

class PartitionLagTest : public testing::Test {
 protected:
  PartitionLagTest() { lag_.add(sample_); }

  // The rates are per second. Returns whether the partition was late at any time.
  bool run(std::int64_t seconds, std::int64_t arriving, std::int64_t finishing) {
    bool was_late = false;
    for (std::int64_t step = 0; step < seconds * 2; ++step) {
      sample_.now_ms += lag_sample_interval_ms;
      sample_.end += arriving / 2;
      if (sample_.next) sample_.next = std::min(sample_.end, *sample_.next + finishing / 2);
      lag_.add(sample_);
      was_late = was_late || is_late();
    }
    return was_late;
  }
  bool is_late() const { return lag_.late_since_ms().has_value(); }

  static constexpr std::int64_t year_ms = 365LL * 24 * 3'600'000;
  PartitionLag lag_{5'000};
  PartitionLag::Sample sample_{.end = 100, .next = 100};
};

TEST_F(PartitionLagTest, ARecordThatWaitsForTheThresholdMakesItLate) {
  EXPECT_FALSE(run(5, 2, 0));
  EXPECT_TRUE(run(1, 0, 0));
  EXPECT_EQ(lag_.late_since_ms(), 500);
  EXPECT_EQ(lag_.evidence().lag_ms, 5'500);
  EXPECT_EQ(lag_.evidence().lag_records, 10);
  run(1, 0, 10);
  EXPECT_FALSE(is_late());
  EXPECT_EQ(lag_.evidence().lag_ms, 0);
}

TEST_F(PartitionLagTest, TheFirstRecordsAfterAQuietNightAreNotLate) {
  EXPECT_FALSE(run(10, 100, 100));
  EXPECT_FALSE(run(8 * 3'600, 0, 0));
  EXPECT_FALSE(run(2, 100, 0));
  EXPECT_EQ(lag_.evidence().lag_ms, 1'500);
}

TEST_F(PartitionLagTest, OldTimestampsDoNotMatterIfTheArrivalWasSeen) {
  sample_.record_age_ms = year_ms;
  EXPECT_FALSE(run(1, 100, 0));
  EXPECT_FALSE(run(60, 100, 100));
  EXPECT_TRUE(run(10, 100, 0));
  EXPECT_LT(lag_.evidence().lag_ms, 12'000);
}

TEST_F(PartitionLagTest, ABacklogFromBeforeTheStartIsAsOldAsItsTimestampsOnceItIsLate) {
  lag_ = PartitionLag(5'000);
  sample_.end = 1'000'000;
  EXPECT_TRUE(run(6, 0, 0));
  EXPECT_TRUE(lag_.evidence().is_lag_lower_bound);

  lag_ = PartitionLag(5'000);
  sample_.record_age_ms = 3'600'000;
  EXPECT_FALSE(run(4, 0, 100));
  EXPECT_LT(lag_.evidence().lag_ms, 5'000);
  EXPECT_TRUE(run(2, 0, 100));
  EXPECT_EQ(lag_.evidence().lag_ms, 3'600'000);
  EXPECT_FALSE(lag_.evidence().is_lag_lower_bound);
}

TEST_F(PartitionLagTest, APausedPartitionHasLagButIsNotLate) {
  sample_.is_paused = true;
  EXPECT_FALSE(run(30, 100, 0));
  EXPECT_EQ(lag_.evidence().lag_ms, 29'500);
  sample_.is_paused = false;
  EXPECT_FALSE(run(4, 100, 200));
  EXPECT_TRUE(run(2, 100, 200));
}

TEST_F(PartitionLagTest, AnotherHostsPartitionIsLateOnlyIfItsShardIsUnservedForLong) {
  sample_.next.reset();
  EXPECT_FALSE(run(60, 100, 0));
  sample_.is_unserved = true;
  EXPECT_FALSE(run(60, 0, 0)) << "no record waits";
  EXPECT_FALSE(run(3, 100, 0));
  sample_.is_unserved = false;
  EXPECT_FALSE(run(10, 100, 0));
  sample_.is_unserved = true;
  EXPECT_TRUE(run(6, 100, 0));
}

TEST_F(PartitionLagTest, ANewHomeKnowsTheAgeOfTheBacklogThatItInherits) {
  sample_.next.reset();
  run(10'000, 100, 0);
  for (const std::int64_t age_s : {7'200, 600, 30}) {
    sample_.next = sample_.end - age_s * 100;
    lag_.add(sample_);
    EXPECT_LE(lag_.evidence().lag_ms, age_s * 1'000);
    EXPECT_GE(lag_.evidence().lag_ms, age_s * 750);
  }
}

TEST_F(PartitionLagTest, TheWarningDoesNotFlapAroundTheThreshold) {
  run(6, 100, 0);
  run(2, 100, 200);
  EXPECT_LT(lag_.evidence().lag_ms, 5'000);
  EXPECT_TRUE(is_late());
  run(3, 100, 200);
  EXPECT_FALSE(is_late());
}

TEST_F(PartitionLagTest, TheEvidenceCoversOnlyTheRecentBacklog) {
  sample_.bottleneck = engine::Bottleneck::broker;
  run(20, 100, 100);
  sample_.bottleneck = engine::Bottleneck::sink;
  run(2, 100, 40);
  const LagEvidence evidence = lag_.evidence();
  EXPECT_DOUBLE_EQ(evidence.arrivals_per_second, 100);
  EXPECT_DOUBLE_EQ(evidence.finished_per_second, 40);
  EXPECT_EQ(evidence.bottlenecks.at(static_cast<std::size_t>(engine::Bottleneck::broker)), 0U);
  EXPECT_EQ(evidence.bottlenecks.at(static_cast<std::size_t>(engine::Bottleneck::sink)), 4U);
}

TEST_F(PartitionLagTest, ABurstIsNoRateOfArrivals) {
  run(1, 1'000, 40);
  run(5, 0, 40);
  EXPECT_DOUBLE_EQ(lag_.evidence().arrivals_per_second, 0);
}

TEST_F(PartitionLagTest, OnlyAFreshEndCanShowThatThePartitionWasTruncated) {
  run(6, 100, 0);
  sample_.end = 100;
  sample_.is_end_stale = true;
  run(1, 0, 0);
  EXPECT_TRUE(is_late());
  sample_.is_end_stale = false;
  run(1, 0, 0);
  EXPECT_FALSE(is_late());
}

TEST_F(PartitionLagTest, AThresholdOfZeroDisablesTheWarning) {
  lag_ = PartitionLag(0);
  EXPECT_FALSE(run(60, 100, 0));
}

}  // namespace
}  // namespace shoal::control
