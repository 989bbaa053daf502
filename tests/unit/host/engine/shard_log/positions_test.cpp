// Goal: each position reaches the log, in runs and in time. Method: made-up records and times.

#include "host/engine/shard_log/positions.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <random>

#include "host/engine/shard_tables/partition_watermark.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class PositionsTest : public testing::Test {
 protected:
  const DurableTurn::SourceMark source_{7};
  const shoal_record first_ = record_at(0);
  LogOwnership ownership_{LogOwnership::Options{}};
  Positions positions_{ownership_};
};

TEST_F(PositionsTest, NeighboursBecomeOneRunWithACrc) {
  const shoal_record second = record_at(1);
  const shoal_record apart = record_at(3);
  for (const shoal_record* record : {&first_, &second, &apart}) positions_.stage(source_, *record);
  const auto runs = positions_.collect({});
  ASSERT_EQ(runs.size(), 2U);
  EXPECT_EQ(runs[0].before, 1U);
  EXPECT_EQ(runs[0].crc, record_crc(second));
  EXPECT_EQ(runs[1].crc, record_crc(apart));
  positions_.appended();
  EXPECT_EQ(positions_.find(7, {})->low.value, 2);
  EXPECT_TRUE(positions_.find(7, {})->holds(Offset{3}));
}

TEST_F(PositionsTest, TheLogHasTheWatermarkAtWhichARecoveryContinues) {
  for (unsigned seed = 0; seed < 50; ++seed) {
    std::mt19937 random(seed);
    positions_.clear();
    Positions recovered(ownership_);
    std::vector<std::int64_t> offsets(12);
    std::iota(offsets.begin(), offsets.end(), 0);
    for (const std::int64_t offset : offsets)
      positions_.watermark_of(7, {})->raise(Offset{offset + 1}, offset);
    std::ranges::shuffle(offsets, random);
    for (const std::int64_t offset : offsets) {
      const shoal_record record = record_at(offset);
      random() % 2 == 0 ? positions_.stage(source_, record) : positions_.add_unlogged(source_, record);
      positions_.sum_up_record();
      if (random() % 2 == 0) continue;
      for (const journal::SourcePosition& position : positions_.collect({})) recovered.add_logged(position);
      positions_.appended();
      ASSERT_EQ(recovered.find(7, {})->watermark_ms, recovered.find(7, {})->low.value - 1) << "seed " << seed;
      ASSERT_FALSE(positions_.has_unlogged()) << "seed " << seed;
    }
  }
}

TEST_F(PositionsTest, ASeekKeepsTheWatermarkAndAResetForgetsIt) {
  const auto watermark = positions_.watermark_of(7, {});
  const auto append = [this] {
    EXPECT_TRUE(positions_.has_unlogged());
    positions_.collect({});
    positions_.appended();
    return std::pair(positions_.find(7, {})->low.value, positions_.find(7, {})->watermark_ms);
  };
  watermark->raise(Offset{9}, 500);
  EXPECT_FALSE(positions_.has_unlogged());
  watermark->finish_below(Offset{9});
  positions_.stage({7, 0, journal::seek_offset, 2, -1});
  EXPECT_EQ(append(), std::pair(2L, 500L));
  positions_.forget_watermarks();
  EXPECT_EQ(append(), std::pair(2L, -1L));
  EXPECT_EQ(watermark->newest_ms(), -1);
}

TEST_F(PositionsTest, AlternatingTopicsKeepOneRunEach) {
  const DurableTurn::SourceMark other{8};
  const shoal_record second = record_at(1);
  for (const shoal_record* record : {&first_, &second}) {
    positions_.stage(source_, *record);
    positions_.stage(other, *record);
  }
  const auto runs = positions_.collect({});
  ASSERT_EQ(runs.size(), 2U);
  for (const journal::SourcePosition& run : runs) {
    EXPECT_EQ(run.before, 1U);
    EXPECT_EQ(run.crc, record_crc(second));
  }
}

TEST_F(PositionsTest, UnloggedOnesWaitAMinuteAndOutliveADiscardedRecord) {
  EXPECT_FALSE(positions_.check_overdue(5));
  positions_.add_unlogged(source_, first_);
  EXPECT_FALSE(positions_.needs_record(4096));
  EXPECT_TRUE(positions_.needs_record(512));
  positions_.collect({});
  positions_.drop_staged();
  EXPECT_FALSE(positions_.check_overdue(60'000'000'005));
  EXPECT_TRUE(positions_.check_overdue(60'000'000'006));
  EXPECT_EQ(positions_.collect({}).size(), 1U);
}

TEST_F(PositionsTest, APartitionIsKnownWhenItsBeginCommits) {
  positions_.begin_partition(7, {}, Offset{0});
  EXPECT_TRUE(positions_.needs_record(4096));
  positions_.stage(source_, first_);
  positions_.collect({});
  ownership_.advance();
  positions_.appended();
  EXPECT_FALSE(positions_.knows(7, {}));
  ownership_.count_through(journal::Sequence{1});
  EXPECT_TRUE(positions_.knows(7, {}));
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
