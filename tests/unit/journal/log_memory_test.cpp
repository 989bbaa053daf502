// Goal: a memory refuses exactly the logs that lack what was committed, until an operator accepts the loss.
// Method: examples.
#include "journal/log_memory.hpp"

#include <gtest/gtest.h>

namespace shoal::journal {
namespace {

constexpr JournalId own_id{1};
constexpr JournalId other_id{2};

bool admits(const LogMemory& memory, std::uint32_t shard, std::uint64_t last, const JournalId& id = own_id) {
  return memory.check("account", ShardId(shard), id, Sequence(last)).has_value();
}

void commit(LogMemory& memory, std::uint32_t shard, std::uint64_t through, std::int64_t unix_ms) {
  memory.admit("account", ShardId(shard), own_id, Sequence(through - 1)).value()->store(through);
  EXPECT_TRUE(memory.stamp(unix_ms));
}

TEST(LogMemory, RefusesAShorterLogAndEveryShardOfAnotherOne) {
  LogMemory memory;
  commit(memory, 0, 7, 100);
  EXPECT_TRUE(admits(memory, 0, 7));
  EXPECT_FALSE(admits(memory, 0, 6));
  EXPECT_TRUE(admits(memory, 1, 0));
  EXPECT_FALSE(admits(memory, 1, 9, other_id));
  EXPECT_FALSE(memory.stamp(200));
}

TEST(LogMemory, AnAcceptedLossCoversOnlyEarlierCommitsOfItsLog) {
  LogMemory memory;
  commit(memory, 0, 7, 100);
  commit(memory, 1, 7, 300);
  const std::string before = memory.encode();
  memory.forget({{"ledger", 400}, {"account", 200}});
  ASSERT_TRUE(memory.merge(before));
  EXPECT_TRUE(admits(memory, 0, 0));
  EXPECT_FALSE(admits(memory, 1, 0));
  memory.forget({{"", 300}});
  EXPECT_TRUE(admits(memory, 1, 0, other_id));
}

TEST(LogMemory, MergingKeepsTheFurthestCommitAndIgnoresDamage) {
  LogMemory one;
  LogMemory two;
  commit(one, 0, 7, 100);
  commit(one, 1, 2, 100);
  commit(two, 1, 5, 50);
  std::string text = one.encode();
  for (char& byte : text) {
    byte ^= 1;
    EXPECT_FALSE(two.merge(text));
    byte ^= 1;
  }
  EXPECT_TRUE(admits(two, 0, 0));
  ASSERT_TRUE(two.merge(text));
  EXPECT_FALSE(admits(two, 0, 6));
  EXPECT_FALSE(admits(two, 1, 4));
}

}  // namespace
}  // namespace shoal::journal
