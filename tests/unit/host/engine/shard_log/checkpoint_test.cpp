// Goal: a checkpoint comes when it is due, and repeats all that the log before it had. Method: a fake log.

#include "host/engine/shard_log/checkpoint.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>

#include "host/engine/messages/entity_ref.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class CheckpointTest : public WithOpenLog {
 protected:
  CheckpointTest() { tables_.emits.claimed(claim_at(1)); }

  ShardTables tables_{{.log = appender_, .ownership = ownership_, .type = "note", .outputs = &outputs_}};
  Checkpoint checkpoint_{{appender_, ownership_, tables_}, 10};
};

TEST_F(CheckpointTest, IsDueAfterItsIntervalOrTwiceTheLastOnesSize) {
  appender_.replayed(9);
  EXPECT_FALSE(checkpoint_.is_due());
  appender_.replayed(1);
  EXPECT_TRUE(checkpoint_.is_due());
  checkpoint_.begin();
  ASSERT_TRUE(checkpoint_.try_end());
  appender_.replayed(2 * checkpoint_.bytes() - 1);
  EXPECT_FALSE(checkpoint_.is_due());
  appender_.replayed(1);
  EXPECT_TRUE(checkpoint_.is_due());
}

TEST_F(CheckpointTest, RepeatsUnacknowledgedTellsInRecordsThatFit) {
  TellWindows::Window& window = tables_.tells.windows().window_of("peer", {}, 0);
  for (int i = 0; i < 100; ++i) tables_.tells.windows().add(window, {"b", "do", std::string(100, 'x')}, 0);
  checkpoint_.begin();
  ASSERT_TRUE(checkpoint_.try_end());
  std::string repeated;
  for (std::size_t sequence = 2; sequence < log_.size(); ++sequence) {
    for (const journal::TellBlock& block : log_.body<journal::CheckpointPart>(sequence).tells)
      repeated += block.tells;
  }
  EXPECT_EQ(repeated, window.block(0, 100).tells);
}

TEST_F(CheckpointTest, TellsCountAQuarterTowardsTheInterval) {
  const Checkpoint checkpoint{{appender_, ownership_, tables_}, 1'000};
  TellWindows::Window& window = tables_.tells.windows().window_of("peer", {}, 0);
  tables_.tells.windows().add(window, {"b", "do", std::string(1'000, 'x')}, 0);
  const std::array blocks = {window.block(0, 1)};
  journal::States record;
  record.effects.tells = blocks;
  for (int i = 0; i < 4; ++i) {
    EXPECT_FALSE(checkpoint.is_due());
    appender_.append(record);
  }
  EXPECT_TRUE(checkpoint.is_due());
}

TEST_F(CheckpointTest, ANewOwnerReadsFromTheBeginOfTheLastOneThatHasEnded) {
  appender_.replayed(1'000);
  checkpoint_.begin();
  appender_.replayed(10);
  EXPECT_EQ(checkpoint_.log_bytes(), 1'010 + checkpoint_.bytes());
  ASSERT_TRUE(checkpoint_.try_end());
  EXPECT_EQ(checkpoint_.log_bytes(), 10 + checkpoint_.bytes());
  checkpoint_.revoke();
  EXPECT_EQ(checkpoint_.log_bytes(), 0U);
}

// A shard is large from 1,600 bytes on.
class RecoveredCheckpointTest : public CheckpointTest {
 protected:
  using enum journal::RecordKind;

  RecoveredCheckpointTest() {
    journal::Claimed claimed;
    claimed.epochs.resize(2);
    recovered_.claimed(claimed);
  }
  void replay(std::initializer_list<std::pair<journal::RecordKind, std::size_t>> records) {
    for (const auto& [kind, bytes] : records) recovered_.replayed({{}, {}, {}, kind}, bytes);
  }
  void expect_due_after(std::size_t bytes) {
    appender_.replayed(bytes - 1);
    EXPECT_FALSE(recovered_.is_due());
    appender_.replayed(1);
    EXPECT_TRUE(recovered_.is_due());
  }

  Checkpoint recovered_{{appender_, ownership_, tables_}, 100};
};

TEST_F(RecoveredCheckpointTest, IsDueAfterTheClaimOfASmallShard) {
  replay({{checkpoint_begin, 0}, {snapshot, 1'599}, {checkpoint_end, 0}});
  recovered_.recovered();
  EXPECT_TRUE(recovered_.is_due());
}

TEST_F(RecoveredCheckpointTest, ALargeShardContinuesTheFormerOwnersInterval) {
  replay({{checkpoint_begin, 0}, {snapshot, 1'600}, {turn, 30}, {checkpoint_end, 0}});
  replay({{light_begin, 0}, {checkpoint_part, 70}, {light_end, 0}, {turn, 5}});
  recovered_.recovered();
  EXPECT_EQ(recovered_.log_bytes(), 1'705U);
  EXPECT_EQ(recovered_.bytes_since_light(), 5U);
  expect_due_after(2 * 1'600 - 105);
}

TEST_F(RecoveredCheckpointTest, AnUnfinishedOneIsDueAgain) {
  replay(
      {{checkpoint_begin, 0}, {snapshot, 1'600}, {checkpoint_end, 0}, {checkpoint_begin, 0}, {snapshot, 9}});
  recovered_.recovered();
  EXPECT_EQ(recovered_.log_bytes(), 1'609U);
  EXPECT_TRUE(recovered_.is_due());
}

TEST_F(RecoveredCheckpointTest, AResumedRecoveryCountsLikeAWholeOne) {
  replay({{turn, 7}, {checkpoint_begin, 0}, {snapshot, 100}, {turn, 30}});
  const journal::LogSummary summary = recovered_.summary();
  recovered_.revoke();
  recovered_.resume(summary);
  EXPECT_EQ(recovered_.log_bytes(), 137U);
  replay({{snapshot, 100}, {checkpoint_end, 0}});
  recovered_.recovered();
  EXPECT_EQ(recovered_.log_bytes(), 230U);
  expect_due_after(2 * 200 - 30);
}

constexpr std::size_t long_log_bytes = 2'000'000;

TEST_F(RecoveredCheckpointTest, APostponedOneStaysPostponedAfterARestart) {
  replay({{turn, long_log_bytes}});
  recovered_.recovered();
  recovered_.postpone(long_log_bytes / 2);
  ASSERT_TRUE(recovered_.is_due() && recovered_.may_postpone());
  recovered_.postpone(100 * long_log_bytes);  // the log cannot hold that much
  const journal::LogSummary summary = recovered_.summary();
  recovered_.revoke();
  recovered_.resume(summary);
  recovered_.recovered();
  expect_due_after(long_log_bytes);
  EXPECT_TRUE(recovered_.may_postpone());
}

TEST_F(RecoveredCheckpointTest, NoneIsPostponedAfterAnErasureEvenAcrossARestart) {
  replay({{turn, long_log_bytes}});
  const std::array<std::string_view, 1> erased{"a"};
  journal::States record;
  record.effects.erased = erased;
  appender_.append(record);
  const journal::LogSummary summary = recovered_.summary();
  recovered_.revoke();
  recovered_.resume(summary);
  recovered_.recovered();
  EXPECT_FALSE(recovered_.may_postpone());
  recovered_.begin();
  ASSERT_TRUE(recovered_.try_end());
  appender_.replayed(long_log_bytes);
  EXPECT_TRUE(recovered_.may_postpone());
}

TEST_F(RecoveredCheckpointTest, NeitherAnUnfinishedNorARequestedOneIsPostponed) {
  replay({{turn, long_log_bytes}});
  recovered_.request();
  EXPECT_FALSE(recovered_.may_postpone());
  replay({{checkpoint_begin, 0}});
  recovered_.recovered();
  EXPECT_FALSE(recovered_.may_postpone());
}

TEST_F(CheckpointTest, ALightOneOmitsRowsAndRemindersAndCountsAsGrowth) {
  tables_.rows.put("a", "key", "value");
  tables_.reminders.apply("a", {"wake", 50, ""});
  tables_.positions.add_logged(journal::SourcePosition{7, 0, 4});
  checkpoint_.begin_light({});
  ASSERT_TRUE(checkpoint_.try_end_light());
  EXPECT_EQ(log_.body<journal::CheckpointPart>(2).sources.size(), 1U);
  EXPECT_EQ(log_.body<journal::LightEnd>(3).begin.value, 1U);
  EXPECT_EQ(checkpoint_.bytes() + checkpoint_.bytes_since_light(), 0U);
  EXPECT_EQ(checkpoint_.log_bytes(), appender_.total_bytes());
}

TEST_F(CheckpointTest, ARequestIsIgnoredUntilTheLastOneCommits) {
  checkpoint_.begin();
  ASSERT_TRUE(checkpoint_.try_end());
  checkpoint_.request();
  EXPECT_FALSE(checkpoint_.is_due());
  ownership_.count_through(journal::Sequence{2});
  checkpoint_.request();
  EXPECT_TRUE(checkpoint_.is_due());
}

TEST_F(CheckpointTest, WaitsForEmitsFromBeforeItsBeginOnly) {
  tables_.emits.add(appender_.next(), 1);
  appender_.append(journal::States{});
  checkpoint_.begin();
  tables_.emits.add(appender_.next(), 1);
  appender_.append(journal::States{});
  EXPECT_FALSE(checkpoint_.try_end());
  tables_.emits.acknowledged(0);
  EXPECT_TRUE(checkpoint_.try_end());
}

TEST_F(CheckpointTest, RepeatsEntitiesRemindersAndPositions) {
  tables_.remembered.entities().add("a", hash_of("a"));
  tables_.reminders.apply("a", {"wake", 50, ""});
  tables_.positions.add_logged(journal::SourcePosition{7, 0, 4});
  checkpoint_.begin();
  EXPECT_FALSE(checkpoint_.try_end());
  ASSERT_TRUE(checkpoint_.try_end());
  EXPECT_EQ(log_.body<journal::EntitiesStarted>(2).entities.size(), 1U);
  EXPECT_EQ(log_.body<journal::CheckpointPart>(3).reminders.size(), 1U);
  EXPECT_EQ(log_.body<journal::CheckpointPart>(4).sources.size(), 1U);
  EXPECT_EQ(log_.body<journal::CheckpointEnd>(5).begin.value, 1U);
  EXPECT_EQ(appender_.new_bytes(), 0U);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
