// Goal: a shard numbers and logs the reliable tells that it sends, and acknowledges those that its log
// holds. Method: turns by hand.

#include "host/engine/shard_log/shard_tells.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

using testing::ElementsAre;

class ShardTellsTest : public WithFakeLane {
 protected:
  ShardTellsTest() {
    const std::vector<modules::MessageType> peer_messages{modules::MessageType{"do"}};
    catalogue_.add({std::make_shared<modules::KnownType>("peer", peer_messages), nullptr});
    turn_.set_catalogue(catalogue_);
    turn_.send_to(held_.open().outputs, &recorded_);
  }

  // Runs a turn that tells an entity of "peer"; a null mark makes it a plain tell. The envelope lives until
  // the next turn.
  const Envelope& tell_peer(std::string_view id, const TellMark* mark, ShardId shard = {}) {
    start_turn(0);
    emit("v");  // marks where the turn begins to send
    EXPECT_TRUE(turn_.outgoing().add({.type = peer_type_,
                                      .shard = shard,
                                      .message = modules::message_number("do"),
                                      .id = id,
                                      .body = to_bytes("told"),
                                      .tell = mark,
                                      .sender_id = "a",
                                      .event_time_ms = 42}));
    tells_.collect(turn_);
    return turn_.outgoing().envelope_at(turn_.sending_from().outgoing.envelope_bytes);
  }

  // Returns "SHARD/NUMBER ID" for each staged tell, with one text for each block.
  std::vector<std::string> staged(journal::Sequence record) {
    std::vector<std::string> texts;
    for (const journal::TellBlock& block : tells_.blocks(record)) {
      EXPECT_EQ(block.type, "peer");
      std::string& text = texts.emplace_back();
      journal::for_each_tell(block, [&](const StoredTell& tell, std::uint64_t number) {
        EXPECT_EQ(tell, (StoredTell{tell.id, "do", "told", "a", {}, {}, 42}));
        text += fmt::format("{}/{} {};", block.shard.value, number, tell.id);
      });
    }
    return texts;
  }

  const TypeNumber peer_type_ = journal::type_number("peer");
  const TellMark unnumbered_{};
  const TellMark arrived_{.source = 9, .peer_type = peer_type_, .peer_shard = ShardId{5}};
  Catalogue catalogue_;
  SourcePositions logged_;
  EnvelopeBuffer envelopes_;
  ShardTells tells_{{"note", type_->number, ShardId{3}, {}}, logged_};
};

TEST_F(ShardTellsTest, ARecordHasOneBlockOfNewReliableTellsForEachReceiver) {
  tell_peer("b", &unnumbered_);
  EXPECT_THAT(staged(journal::Sequence{7}), ElementsAre("0/0 b;"));
  tells_.recorded();
  tell_peer("plain", nullptr);
  tell_peer("c", &unnumbered_);
  tell_peer("d", &unnumbered_, ShardId{1});
  tell_peer("e", &unnumbered_);
  EXPECT_THAT(staged(journal::Sequence{8}), ElementsAre("0/1 c;0/2 e;", "1/0 d;"));
  const TellQueue& queue = tells_.windows().window_of("peer", {}, 0).queue;
  EXPECT_TRUE(queue.is_logged_by(0, 7) && !queue.is_logged_by(1, 7) && queue.is_logged_by(2, 8));
}

TEST_F(ShardTellsTest, ALoggedTellTakesSevenBytesBesideItsTextsAndTheEstimateCoversThem) {
  constexpr std::size_t count = 1'000;
  for (std::size_t i = 0; i < count; ++i) tell_peer("b", &unnumbered_);
  journal::States record;
  record.effects.tells = tells_.blocks(journal::Sequence{1});
  const std::size_t bytes = journal::encoded_bytes(record) - journal::encoded_bytes(journal::States{});
  EXPECT_EQ(bytes / count, 8U + 7U);
  EXPECT_GE(tells_.staged_bytes(), bytes);
  EXPECT_LT(tells_.staged_bytes(), bytes + 64);
}

TEST_F(ShardTellsTest, OnlyTellsWithoutARecordAreTakenBack) {
  tell_peer("b", &unnumbered_);
  tells_.recorded();
  tell_peer("c", &unnumbered_);
  EXPECT_EQ(tell_peer("d", &unnumbered_).tell_mark().number, 2U);
  tells_.take_back();
  EXPECT_EQ(tells_.staged_bytes(), 0U);
  const TellMark renumbered = tell_peer("e", &unnumbered_).tell_mark();
  EXPECT_EQ(renumbered.number, 1U);
  EXPECT_EQ(renumbered.peer_type, type_->number);
  EXPECT_EQ(renumbered.peer_shard, ShardId{3});
  EXPECT_THAT(staged(journal::Sequence{2}), ElementsAre("0/1 e;"));
}

TEST_F(ShardTellsTest, ATurnFinishesATellOnlyUntilTheLogHoldsIt) {
  start_turn(0);
  EXPECT_FALSE(tells_.is_finished_by(turn_));
  turn_.begin({}, Input::of(envelopes_.add(EnvelopeParts{.id = "a", .tell = &arrived_})));
  EXPECT_TRUE(tells_.is_finished_by(turn_));
  tells_.hold(arrived_);
  EXPECT_FALSE(tells_.is_finished_by(turn_));
}

TEST_F(ShardTellsTest, AnAcknowledgementGoesToTheSenderAndNamesThisShard) {
  tells_.arrivals().classify(arrived_);
  tells_.hold(arrived_);
  tells_.take_acknowledgements([this](const EnvelopeParts& due, HostIndex) { envelopes_.add(due); });
  ASSERT_FALSE(envelopes_.empty());
  const Envelope& given = envelopes_.at(0);
  EXPECT_EQ(given.kind(), EnvelopeKind::acknowledgement);
  EXPECT_EQ(given.type(), peer_type_);
  EXPECT_EQ(given.shard(), ShardId{5});
  EXPECT_EQ(given.tell_mark().peer_type, type_->number);
  EXPECT_EQ(given.tell_mark().peer_shard, ShardId{3});
  EXPECT_EQ(given.tell_mark().number, 1U);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
