// Goal: hours of records that left nothing for the log are a few runs, which say of each of them that it
// has had its turn, and of the last one what it is known by. Method: by hand.

#include "host/engine/shard_tables/unlogged_records.hpp"

#include <gtest/gtest.h>

#include "host/engine/shard_tables/source_positions.hpp"

namespace shoal::engine {
namespace {

constexpr std::uint32_t source_number = 7;
constexpr std::uint32_t other_source = 8;

journal::SourcePosition position(std::int64_t offset, std::int64_t finished_below,
                                 std::uint32_t source = source_number) {
  return {source, 0, offset, finished_below, 1'000 + offset, static_cast<std::uint32_t>(offset), 0};
}

journal::SourcePosition run(std::int64_t first, std::int64_t last, std::int64_t finished_below,
                            std::uint32_t source = source_number) {
  journal::SourcePosition run = position(last, finished_below, source);
  run.before = static_cast<std::uint32_t>(last - first);
  return run;
}

using Runs = std::vector<journal::SourcePosition>;

TEST(UnloggedRecordsTest, OffsetsThatFollowEachOtherAreOneRunOfEachSource) {
  UnloggedRecords records;
  for (std::int64_t offset = 10; offset < 13; ++offset) {
    records.add(position(offset, 10));
    records.add(position(offset + 90, 100, other_source));
  }
  EXPECT_EQ(records.runs(), (Runs{run(10, 12, 10), run(100, 102, 100, other_source)}));
  records.clear();
  EXPECT_EQ(records.bytes(), 0U);
}

TEST(UnloggedRecordsTest, ARunBeginsWhereNotAllHasFinished) {
  UnloggedRecords records;
  for (std::int64_t offset = 0; offset < 100'000; ++offset) records.add(position(offset, offset / 100 * 100));
  EXPECT_EQ(records.runs(), Runs{run(99'900, 99'999, 99'900)});
}

// Behind records that are no quiet ones, and where a topic has no records.
TEST(UnloggedRecordsTest, WhatALaterRecordMarksAsFinishedIsDropped) {
  UnloggedRecords records;
  for (std::int64_t offset = 0; offset < 100'000; offset += 2)
    records.add(position(offset, offset / 100 * 100));
  EXPECT_EQ(records.runs().size(), 50U);
  EXPECT_EQ(records.runs().front(), run(99'900, 99'900, 99'900));
}

TEST(UnloggedRecordsTest, ARecordThatHadToWaitIsARunOfItsOwn) {
  UnloggedRecords records;
  for (const std::int64_t offset : {6, 7, 5, 8}) records.add(position(offset, 5));
  EXPECT_EQ(records.runs(), (Runs{run(6, 7, 5), run(5, 5, 5), run(8, 8, 5)}));
}

TEST(UnloggedRecordsTest, ASecondTurnOfARecordIsNoOtherRecord) {
  UnloggedRecords records;
  for (const std::int64_t offset : {6, 7, 7}) records.add(position(offset, 6));
  EXPECT_EQ(records.runs(), Runs{run(6, 7, 6)});
}

}  // namespace
}  // namespace shoal::engine
