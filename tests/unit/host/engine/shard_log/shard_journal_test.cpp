// Goal: the journal's parts work together from claim to close. Method: the test plays lane and shard.

#include "host/engine/shard_log/shard_journal.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class ShardJournalTest : public WithFakeLane {
 protected:
  ShardJournalTest() {
    journal_.claim();
    journal_.claimed(claim_at(1), 0);
    journal_.recovered();
  }
  HeldOutputs::Part& run_turn(std::int64_t offset) {
    start_turn(offset);
    journal_.begin(turn_);
    EXPECT_EQ(journal_.turn_ended(turn_, "a", &slot_, state_), SHOAL_STATUS_OK);
    return held_.open().parts.at(0);
  }
  void count(std::int64_t now_ns) {
    journal_.log_ownership().handed_over(clocks_at(now_ns));
    journal_.log_ownership().count_through(journal::Sequence{log_.size()});
  }

  ShardJournal journal_{{.type = type_,
                         .shard = {},
                         .remembers = true,
                         .log = &log_,
                         .held = &held_,
                         .turn = &recorded_,
                         .outputs = &outputs_,
                         .lease_ns = 1600,
                         .tell_times = {}}};
};

TEST_F(ShardJournalTest, AChangeLeavesWhenItCommitsAndAReadWithinTheLease) {
  HeldOutputs::Part change = run_turn(0);
  journal_.batch_ended(change);
  EXPECT_FALSE(journal_.may_leave(change, clocks_at(0)));
  count(0);
  EXPECT_TRUE(journal_.may_leave(change, clocks_at(5000)));
  HeldOutputs::Part read_only = run_turn(1);
  journal_.batch_ended(read_only);
  EXPECT_TRUE(journal_.may_leave(read_only, clocks_at(1000)));
  EXPECT_FALSE(journal_.may_leave(read_only, clocks_at(5000)));
  journal_.renew();
  EXPECT_FALSE(journal_.may_leave(read_only, clocks_at(5000)));
  count(5000);
  EXPECT_TRUE(journal_.may_leave(read_only, clocks_at(5000)));
}

TEST_F(ShardJournalTest, ASnapshotFollowsTheTurnThatMadeIt) {
  run_turn(0);
  journal_.append_snapshot({"a", 1, 0, ""});
  EXPECT_TRUE(log_.at(1).header.kind == journal::RecordKind::state);
  EXPECT_TRUE(log_.at(2).header.kind == journal::RecordKind::snapshot);
}

TEST_F(ShardJournalTest, ATellThatEndsTwiceIsLoggedOnce) {
  HeldOutputs::Part part{};
  for (int i = 0; i < 2; ++i) {
    journal_.end_tell({.source = 9});
    journal_.batch_ended(part);
  }
  EXPECT_EQ(log_.size(), 1U);
  EXPECT_EQ(log_.body<journal::States>(1).effects.sources[0].source, 9U);
}

TEST_F(ShardJournalTest, TellsWithoutOutputsAddOnePartToEachBatch) {
  ShardJournal other({.type = type_, .shard = ShardId{1}, .held = &held_, .tell_times = {}});
  EnvelopeBuffer envelopes;
  TellMark mark{.source = 9};
  const auto receive = [&] {
    turn_.begin({}, Input::of(envelopes.add(EnvelopeParts{.id = "a", .tell = &mark})));
    ++mark.number;
    journal_.begin(turn_);
  };
  // Another shard's turn follows each of them.
  const auto finish = [&] {
    EXPECT_EQ(journal_.turn_ended(turn_, "a", &slot_, state_), SHOAL_STATUS_OK);
    other.add_part(turn_);
    return std::ranges::count(held_.open().parts, &journal_, &HeldOutputs::Part::journal);
  };
  for (int batch = 0; batch < 2; ++batch) {
    for (int tell = 0; tell < 3; ++tell) {
      receive();
      EXPECT_EQ(finish(), 1);
    }
    receive();
    emit("v");
    EXPECT_EQ(finish(), 2) << "an output must be in a part of its own shard";
    journal_.batch_ended(held_.open().parts.at(0));
    Outputs unheld;
    held_.seal(unheld, [](const HeldOutputs::Part&) {});
  }
}

TEST_F(ShardJournalTest, ATellOfATurnWhoseStateCannotBeSavedIsNotLogged) {
  const std::vector<modules::MessageType> messages{modules::MessageType{"do"}};
  Catalogue catalogue;
  catalogue.add({std::make_shared<modules::KnownType>("peer", messages), nullptr});
  turn_.set_catalogue(catalogue);
  const TellMark mark{};
  const auto tell = [&](std::int64_t offset, std::string_view id) {
    start_turn(offset);
    journal_.begin(turn_);
    emit("v");  // marks where the turn begins to send
    EXPECT_EQ(recorded_.add_tell(64), SHOAL_STATUS_OK);
    EXPECT_TRUE(turn_.outgoing().add({.type = journal::type_number("peer"),
                                      .message = modules::message_number("do"),
                                      .id = id,
                                      .tell = &mark}));
    return journal_.turn_ended(turn_, "a", &slot_, state_);
  };
  slot_.assign(TurnLimit().bytes_max + 1, 'x');
  EXPECT_EQ(tell(0, "failed"), SHOAL_STATUS_TOO_LARGE);
  turn_.roll_back();
  slot_.clear();
  ASSERT_EQ(tell(1, "kept"), SHOAL_STATUS_OK);
  journal_.batch_ended(held_.open().parts.at(0));
  const auto blocks = log_.body<journal::States>(1).effects.tells;
  ASSERT_EQ(blocks.size(), 1U);
  EXPECT_EQ(blocks[0].first, 0U);
  EXPECT_EQ(blocks[0].count, 1U);
  journal::for_each_tell(blocks[0], [](const StoredTell& told, auto) { EXPECT_EQ(told.id, "kept"); });
}

TEST_F(ShardJournalTest, ClosingAppendsUnloggedPositions) {
  journal_.batch_ended(run_turn(0));
  run_turn(1);
  journal_.close(0);
  EXPECT_EQ(log_.body<journal::States>(2).effects.sources[0].offset, 1);
  EXPECT_TRUE(log_.at(3).header.kind == journal::RecordKind::closed);
}

TEST_F(ShardJournalTest, RevokingForgetsWhatWasStaged) {
  journal_.checkpoint().begin();
  run_turn(0);
  EXPECT_EQ(journal_.needed(), 2U);
  journal_.revoke();
  EXPECT_EQ(journal_.needed(), 1U);
  EXPECT_EQ(journal_.remembered().size(), 0U);
  EXPECT_FALSE(journal_.checkpoint().is_under_way());
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
