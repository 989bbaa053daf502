// Goal: a shard numbers and logs the reliable tells that it sends, and acknowledges those that its log
// holds. Method: turns by hand.

#include "host/lanes/durable/shard_tells.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/lanes/durable/journal_fakes.hpp"

namespace shoal::lanes::journal_parts_test {
namespace {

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
  const Envelope& tell_peer(std::string_view id, const TellMark* mark) {
    start_turn(0);
    emit("v");  // marks where the turn begins to send
    EXPECT_TRUE(turn_.outgoing().add({.type = peer_type_,
                                      .message = modules::message_number("do"),
                                      .id = id,
                                      .body = to_bytes("told"),
                                      .tell = mark}));
    tells_.collect(turn_);
    return turn_.outgoing().envelope_at(turn_.sending_from().outgoing.envelope_bytes);
  }

  const TypeNumber peer_type_ = journal::type_number("peer");
  const TellMark unnumbered_{};
  const TellMark arrived_{.source = 9, .peer_type = peer_type_, .peer_shard = ShardId{5}};
  Catalogue catalogue_;
  SourcePositions logged_;
  EnvelopeBuffer envelopes_;
  ShardTells tells_{{"note", type_->number, ShardId{3}, {}}, logged_};
};

TEST_F(ShardTellsTest, OnlyReliableTellsGoIntoTheRecordBehindItsEmits) {
  tell_peer("plain", nullptr);
  tell_peer("reliable", &unnumbered_);
  std::vector<journal::Emit> record_emits(1);
  std::vector<journal::Header> record_headers;
  record_headers.reserve(tells_.staged() * tell_headers_max);
  tells_.add_emits(journal::Sequence{8}, record_emits, record_headers);
  ASSERT_EQ(record_emits.size(), 2U);
  EXPECT_EQ(record_emits[1].sink, "entity:peer");
  EXPECT_EQ(record_emits[1].key.value_or(""), "reliable");
  EXPECT_EQ(record_emits[1].value.value_or(""), "told");
  ASSERT_EQ(tells_.windows().size(), 1U);
  tells_.windows().for_each([](const TellWindows::Window& window, std::size_t place) {
    EXPECT_EQ(window.queue.emit_id(place), (journal::EmitId{journal::Sequence{8}, 1}));
  });
}

TEST_F(ShardTellsTest, OnlyTellsWithoutARecordAreTakenBack) {
  tell_peer("b", &unnumbered_);
  tells_.recorded();
  tell_peer("c", &unnumbered_);
  EXPECT_EQ(tell_peer("d", &unnumbered_).tell_mark().number, 2U);
  tells_.take_back();
  EXPECT_EQ(tells_.staged(), 0U);
  const TellMark renumbered = tell_peer("e", &unnumbered_).tell_mark();
  EXPECT_EQ(renumbered.number, 1U);
  EXPECT_EQ(renumbered.peer_type, type_->number);
  EXPECT_EQ(renumbered.peer_shard, ShardId{3});
}

TEST_F(ShardTellsTest, ATurnFinishesATellOnlyUntilTheLogHoldsIt) {
  start_turn(0);
  EXPECT_FALSE(tells_.is_finished_by(turn_));
  turn_.begin({SHOAL_PHASE_RECEIVE, {}, "a", nullptr, &envelopes_.add(EnvelopeParts{.tell = &arrived_})});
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
}  // namespace shoal::lanes::journal_parts_test
