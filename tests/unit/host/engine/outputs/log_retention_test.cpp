// Goal: a lane's log keeps a bounded part of what is written, for checkpoints that are a bounded part of
// it. Method: the rule by hand, and a log of numbers whose shards follow it.
#include "host/engine/outputs/log_retention.hpp"

#include <gtest/gtest.h>

#include <array>

namespace shoal::engine {
namespace {

TEST(LogRetention, NobodyHasToWhereThereIsNobody) { EXPECT_FALSE(LogRetention(100).wants_checkpoint()); }

TEST(LogRetention, TheOneThatKeepsMostIsNextAboveTheBound) {
  LogRetention retention(100);
  EXPECT_TRUE(retention.add(299, 0));
  EXPECT_TRUE(retention.add(300, 10));
  EXPECT_FALSE(retention.add(300, 25));
  EXPECT_EQ(retention.retained_bytes(), 300U);
  EXPECT_EQ(retention.retained_limit_bytes(), 300U) << "each has a part at least";
  EXPECT_FALSE(retention.wants_checkpoint());
  EXPECT_TRUE(retention.add(401, 0));
  EXPECT_TRUE(retention.wants_checkpoint());
}

TEST(LogRetention, LargeShardsLetALogKeepMore) {
  LogRetention retention(100);
  EXPECT_TRUE(retention.add(4'100, 1'000));
  EXPECT_TRUE(retention.wants_checkpoint());
  EXPECT_FALSE(retention.add(0, 1'000));
  EXPECT_EQ(retention.retained_limit_bytes(), 8'000U);
  EXPECT_FALSE(retention.wants_checkpoint());
}

// One shard writes, the others have large states and do nothing. A checkpoint is part of the log as well.
TEST(LogRetention, WhatIsRetainedAndWhatCheckpointsTakeAreBounded) {
  constexpr std::uint64_t checkpoint_bytes = 1'000;
  const std::array<std::uint64_t, 4> took = {10, 5'000, 40'000, 300};
  std::array<std::uint64_t, 4> needed_from{};
  std::uint64_t end = 0;
  std::uint64_t in_checkpoints = 0;
  std::uint64_t retained_limit_bytes = 0;
  std::uint64_t retained_max = 0;
  for (int i = 0; i < 200'000; ++i) {
    end += 100;
    LogRetention retention(checkpoint_bytes);
    std::size_t next = 0;
    for (std::size_t shard = 0; shard < took.size(); ++shard) {
      if (retention.add(end - needed_from[shard], took[shard])) next = shard;
    }
    retained_limit_bytes = retention.retained_limit_bytes();
    retained_max = std::max(retained_max, retention.retained_bytes());
    if (retention.wants_checkpoint()) {
      needed_from[next] = end;
      end += took[next];
      in_checkpoints += took[next];
    }
  }
  EXPECT_LE(retained_max, retained_limit_bytes + 45'310 + 400) << "one after the other";
  EXPECT_LE(in_checkpoints, end / log_parts_a_checkpoint);
  EXPECT_GT(in_checkpoints, 0U);
}

}  // namespace
}  // namespace shoal::engine
