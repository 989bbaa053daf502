// Goal: ordinary events do not cost as much as a shard's state, and a failed read of the store is never a
// missing row. Method: hosts that are run by hand on both logs, with a budget of a few rows.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/engine/read_ahead_hosts.hpp"

namespace shoal::engine::read_ahead_test {
namespace {

class LargeShardTest : public ReadAheadTest {
 protected:
  static constexpr int row_count = 30;

  LargeShardTest() {
    light_checkpoint_bytes_ = 50'000;
    policy_.row_budget = std::make_shared<RowBudget>(1'000);
  }

  Host& start_filled() {
    Host& host = start_owner(tally_);
    for (int key = 0; key < row_count; ++key) ask(host, "a", "put " + std::to_string(key));
    fill(host, 200);
    return host;
  }
  // Grows the owner's log until the store has a light checkpoint that follows all records so far.
  void await_resume_point(Host& owner, MemoryStates& states) {
    const std::uint64_t last = journal_of(owner).appended();
    for (int id = 0;
         states.mark(log_shard()).value().value_or(journal::StoreMark{}).resume.begin.value <= last; ++id) {
      ASSERT_LT(id, 100);
      ask(owner, "padding" + std::to_string(id), "+" + std::string(10'000, 'x'));
      pass(300);
    }
  }
  // Returns how often the host reads the log for that.
  std::uint64_t recover(Host& host) {
    const std::uint64_t before = log_reads(host);
    open(host);
    EXPECT_EQ(ask(host, "large7").size(), 10'000U);
    return log_reads(host) - before;
  }
  void expect_all_rows(Host& host) {
    const std::string before = ask(host, "a");
    for (int key = 0; key <= row_count; ++key) ask(host, "a", "get " + std::to_string(key));
    EXPECT_EQ(ask(host, "a"), before + std::string(row_count, 'y') + "n");
  }

  Tally& tally_ = generations_.emplace_back(
      Tally::Options{.name = "rows", .has_handlers = false, .fails_after = "!", .has_rows = true});
};

TEST_P(LargeShardTest, ARestartAndAFailedTurnReadOnlyTheTailOfTheLog) {
  Host& first = start_filled();
  await_resume_point(first, *first.states);
  ask(first, "large8", "+tail");
  stop(first);
  Host& second = start(tally_, first.states);
  const std::uint64_t restart_reads = recover(second);
  EXPECT_LT(journal_of(second).log().total_bytes(), 200'000U);
  ask(second, "large8");  // or the failed turn would revert to the state that it has loaded
  std::uint64_t failure_reads = log_reads(second);
  ask(second, "large8", "+!");
  EXPECT_EQ(ask(second, "large8"), std::string(10'000, 'x') + "tail");
  failure_reads = log_reads(second) - failure_reads;
  expect_all_rows(second);
  stop(second);

  Host& cold = start(tally_);
  const std::uint64_t cold_reads = recover(cold);
  expect_all_rows(cold);
  EXPECT_LT(3 * restart_reads, cold_reads);
  EXPECT_LT(3 * failure_reads, cold_reads);
  EXPECT_GT(failure_reads, 0U);
}

TEST_P(LargeShardTest, AStandbyFollowsLightCheckpointsAndRestartsAtOne) {
  Host& owner = start_filled();
  Host& before = start_reader(tally_);
  await_resume_point(owner, *before.states);
  stop(before);
  erase(owner, "large8");
  Host& after = start_reader(tally_, before.states);
  catch_up(after);
  close(owner);
  recover(after);
  EXPECT_TRUE(shard_of(after).states().is_resumed());
  EXPECT_EQ(ask(after, "large8"), "");
  expect_all_rows(after);
}

// A store that has outlived a restore names a position that means nothing in the imported log.
TEST_P(LargeShardTest, AStandbyDoesNotStartAtTheMarkOfAnotherJournal) {
  Host* owner = &start_filled();
  for (const bool is_beyond_end : {false, true}) {
    MemoryStates& states = stores_.emplace_back();
    journal::StoreMark mark{};
    mark.epoch = journal::Epoch{1};
    mark.owner = journal::OwnerId{999};
    mark.resume.begin = journal::Sequence{is_beyond_end ? 1'000'000 : journal_of(*owner).appended() - 5};
    mark.resume.settings = journal_of(*owner).light_settings();
    ASSERT_TRUE(states.write(log_shard(), {}, mark));
    Host& standby = start_reader(tally_, &states);
    catch_up(standby);
    close(*std::exchange(owner, &standby));
    recover(standby);
    expect_all_rows(standby);
  }
}

TEST_P(LargeShardTest, EventsOfAnErasedEntityAreNotAppliedToItsStoredSuccessor) {
  Host& first = start_filled();
  await_resume_point(first, *first.states);
  tally_.on_apply = [](const std::string& text) { EXPECT_EQ(text.find("no"), text.npos); };
  for (int revision = 1; revision <= 3; ++revision) ask(first, "reused", "+o");
  erase(first, "reused");
  ask(first, "reused", "+n");
  ask(first, "reused", "passivate");
  run_until([&] { return first.states->state(log_shard(), "reused").has_value(); });
  ask(first, "reused", "+!");
  EXPECT_EQ(ask(first, "reused"), "n");
  stop(first);
  Host& second = start(tally_, first.states);
  recover(second);
  EXPECT_TRUE(shard_of(second).states().is_resumed());
  EXPECT_EQ(ask(second, "reused"), "n");
}

TEST_P(LargeShardTest, AFailedReadThatTheHandlerCatchesIsNeitherAMissingRowNorAFailure) {
  Host& host = start_filled();
  run_until([&] { return journal_of(host).rows().bytes() < 1'000; });
  host.states->fails_row_reads = true;
  for (int key = 0; host.states->dropped == 0; ++key) {
    ASSERT_LT(key, row_count);
    ask(host, "a", "get " + std::to_string(key));
  }
  run_until([&] { return shard_of(host).is_open(); });
  EXPECT_THAT(ask(host, "a"), testing::Each('y'));
  const auto& letters = host.group->lane(*host.type, the_shard).counters().message_dead_letters_by_reason;
  EXPECT_EQ(letters[static_cast<std::size_t>(DeadLetterReason::turn_failed)], 0U);
  expect_all_rows(host);
}

TEST_P(LargeShardTest, LightCheckpointsThatExceedItsMemoryDoNotTriggerEachOther) {
  checkpoint_bytes_ = 16 * 1024;
  Host& host = start_filled();
  for (int id = 0; id < 200; ++id) ask(host, "large" + std::to_string(id), "passivate");
  for (int letter = 0; letter < 100; ++letter) ask(host, "a", "tell +!" + std::string(10'000, 'x'));
  await_resume_point(host, *host.states);
  pass(10'000);
  ASSERT_GT(shard_of(host).light_checkpoint().last_bytes(), 4 * shard_of(host).memory_bytes());
  const journal::Sequence last = shard_of(host).states().resume_point().begin;
  pass(5'000);
  EXPECT_EQ(shard_of(host).states().resume_point().begin, last);
}

TEST_P(LargeShardTest, AClaimDoesNotRewriteIt) {
  checkpoint_bytes_ = 64 * 1024;
  Host& owner = start_filled();
  checkpoint(owner);
  const journal::Sequence begin = journal_of(owner).checkpoint().last_begin();
  stop(owner);
  Host& cold = start(tally_);
  recover(cold);
  pass(1'000);
  EXPECT_EQ(journal_of(cold).checkpoint().last_begin(), begin);
  expect_all_rows(cold);
}

TEST_P(LargeShardTest, EachIdleRestartCountsAsASegmentOfTheFileLog) {
  checkpoint_bytes_ = 64 * 1024;
  Host* host = &start_filled();
  checkpoint(*host);
  for (int restarts = 0; restarts < 3; ++restarts) {
    stop(*host);
    host = &start(tally_);
    recover(*host);
  }
  const journal::LaneLog& log = *host->group->lane(*host->type, the_shard).core().ctx.log;
  EXPECT_EQ(log.retained_bytes(log_shard()) >= 2 * 64 * 1024, !GetParam().is_kafka);
}

TEST_P(LargeShardTest, AMoveRewritesItOnlyToReleaseTheFilesOfTheFormerOwner) {
  checkpoint_bytes_ = 64 * 1024;
  Host& owner = start_filled();
  checkpoint(owner);
  const journal::Sequence begin = journal_of(owner).checkpoint().last_begin();
  close(owner);
  Host& next = start(tally_);
  recover(next);
  pass(1'000);
  EXPECT_EQ(journal_of(next).checkpoint().last_begin() == begin, GetParam().is_kafka);
  expect_all_rows(next);
}

INSTANTIATE_TEST_SUITE_P(Stored, LargeShardTest, testing::ValuesIn(with_stores), name_of);

}  // namespace
}  // namespace shoal::engine::read_ahead_test
