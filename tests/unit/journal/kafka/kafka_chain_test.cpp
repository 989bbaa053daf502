// Goal: every reader takes the same messages for void. Method: short logs, as late messages, stale
// decisions, gaps and deletions leave them.
#include "journal/kafka/kafka_chain.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::journal {
namespace {

using testing::HasSubstr;
using enum KafkaTaken;

constexpr JournalId chain_journal{5};
constexpr std::uint32_t chain_lease_ms = 2'000;
constexpr LogShard chain_shard{TypeNumber(1), ShardId(2)};

class KafkaChainTest : public testing::Test {
 protected:
  static KafkaHead head(KafkaMessageKind kind) {
    KafkaHead head;
    head.kind = kind;
    head.journal = chain_journal;
    head.shard = chain_shard;
    return head;
  }
  static KafkaHead claim(std::uint64_t number, std::uint64_t owner = 0) {
    KafkaHead claim = head(KafkaMessageKind::claim);
    claim.owner = OwnerId(owner == 0 ? number : owner);
    claim.decision = {1, number};
    claim.lease_ms = chain_lease_ms;
    return claim;
  }
  static KafkaHead records(std::uint64_t epoch, std::uint64_t first, std::uint32_t count = 1) {
    KafkaHead records = head(KafkaMessageKind::records);
    records.epoch = Epoch(epoch);
    records.decision = {1, epoch};
    records.attempt = epoch;
    records.first = Sequence(first);
    records.count = count;
    return records;
  }
  // The claim that `records(epoch, ...)` repeat, at whichever offset it is taken.
  static KafkaHead claim_of_epoch(std::uint64_t epoch) {
    KafkaHead claim = records(epoch, 0, 0);
    claim.kind = KafkaMessageKind::claim;
    claim.epoch = {};
    return claim;
  }
  static KafkaMarks begins(std::uint64_t sequence) { return {Sequence(sequence), std::nullopt, false}; }
  static KafkaMarks ends(std::uint64_t begin) { return {std::nullopt, Sequence(begin), false}; }

  KafkaTaken take(const KafkaHead& message, const KafkaMarks& marks = {}) {
    return take_at(chain_.next_offset().value_or(Offset(0)), message, marks);
  }
  // A claim without an attempt gets that of its epoch's records.
  KafkaTaken take_at(Offset offset, KafkaHead message, const KafkaMarks& marks = {}) {
    if (message.attempt == 0) message.attempt = epoch_at(offset).value;
    const auto taken = chain_.take(offset, message, marks);
    EXPECT_TRUE(taken) << taken.error().message;
    return taken ? taken.value() : passed;
  }
  std::string refusal(Offset offset, const KafkaHead& message) {
    const auto taken = chain_.take(offset, message, {});
    EXPECT_FALSE(taken);
    return taken ? "" : taken.error().message;
  }

  KafkaChain chain_{chain_journal, chain_shard};
};

TEST_F(KafkaChainTest, ACheckpointThatIsRepeatedBehindALaterMessageIsAFalseBase) {
  take(claim(1));
  take(records(1, 1), begins(1));
  EXPECT_EQ(take(records(1, 1), begins(1)), records_void);
  EXPECT_EQ(chain_.false_base(), std::nullopt) << "the log continues from either copy";
  take(records(1, 2));
  EXPECT_EQ(take(records(1, 1), begins(1)), records_void);
  EXPECT_EQ(chain_.false_base(), Epoch(1));
}

TEST_F(KafkaChainTest, OfTwoClaimsTheFirstOffsetWins) {
  EXPECT_EQ(take(head(KafkaMessageKind::identity)), passed);
  EXPECT_EQ(take(claim(1, 10)), claim_holds);
  EXPECT_EQ(take(claim(1, 11)), claim_void);
  EXPECT_EQ(chain_.owner()->epoch, Epoch(2));
  EXPECT_EQ(chain_.owner()->owner, OwnerId(10));
  EXPECT_EQ(take(claim(1, 10)), claim_holds) << "the same decision, of the same owner";
  EXPECT_EQ(chain_.owner()->epoch, Epoch(4));
}

TEST_F(KafkaChainTest, AStaleDecisionTakesNothing) {
  EXPECT_EQ(take(claim(5)), claim_holds);
  EXPECT_EQ(take(claim(4)), claim_void);
  EXPECT_EQ(take(records(1, 1)), records_hold);
  EXPECT_EQ(take(claim(6)), claim_holds);
  EXPECT_EQ(chain_.next(), Sequence(2));
}

TEST_F(KafkaChainTest, RecordsOfAnOlderEpochAreVoidBehindANewerClaim) {
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(take(records(1, 1, 3)), records_hold);
  EXPECT_EQ(take(claim(2)), claim_holds);
  EXPECT_EQ(take(records(1, 4)), records_void);
  EXPECT_EQ(take(records(3, 4)), records_hold) << "sequences go on over epochs";
  EXPECT_EQ(chain_.next(), Sequence(5));
}

TEST_F(KafkaChainTest, TheFirstGapEndsTheEpoch) {
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(take(records(1, 1)), records_hold);
  EXPECT_EQ(take(records(1, 1)), records_void) << "once is enough";
  EXPECT_EQ(take(records(1, 2)), records_hold);
  EXPECT_EQ(take(records(1, 4)), records_void);
  EXPECT_EQ(take(records(1, 3)), records_void);
  EXPECT_EQ(take(claim(2)), claim_holds);
  EXPECT_EQ(take(records(7, 3)), records_hold);
}

TEST_F(KafkaChainTest, ACheckpointIsFoundOnceAllOfItHolds) {
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(take(records(1, 1)), records_hold);
  EXPECT_EQ(take(records(1, 2, 2), begins(3)), records_hold);
  EXPECT_FALSE(chain_.checkpoint());
  EXPECT_EQ(take(records(1, 4), ends(3)), records_hold);
  EXPECT_EQ(chain_.checkpoint()->begin, Sequence(3));
  EXPECT_EQ(chain_.checkpoint()->offset, Offset(2));
  EXPECT_EQ(take(records(1, 5, 2), {Sequence(5), Sequence(5), false}), records_hold);
  EXPECT_EQ(chain_.checkpoint()->offset, Offset(4));
  EXPECT_EQ(take(records(1, 7), begins(7)), records_hold);
  EXPECT_EQ(take(claim(2)), claim_holds);
  EXPECT_EQ(take(records(1, 8), ends(7)), records_void);
  EXPECT_EQ(chain_.checkpoint()->begin, Sequence(5)) << "a void end ends nothing";
  EXPECT_EQ(take(records(7, 8), ends(7)), records_hold);
  EXPECT_EQ(chain_.checkpoint()->begin, Sequence(5)) << "nor one of another epoch's begin";
}

TEST_F(KafkaChainTest, ClosedIsSaidByTheLastRecordAlone) {
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(chain_.lease_ms(), chain_lease_ms);
  EXPECT_EQ(take(records(1, 1), {std::nullopt, std::nullopt, true}), records_hold);
  EXPECT_EQ(chain_.lease_ms(), 0U);
  EXPECT_EQ(take(records(1, 1)), records_void);
  EXPECT_EQ(chain_.lease_ms(), 0U);
  EXPECT_EQ(take(claim(2)), claim_holds);
  EXPECT_EQ(chain_.lease_ms(), chain_lease_ms);
}

TEST_F(KafkaChainTest, WhatIsLeftAfterADeletionSaysWhoOwnsTheShard) {
  EXPECT_EQ(take_at(Offset(40), records(7, 100, 2), begins(101)), records_hold);
  EXPECT_EQ(chain_.owner()->epoch, Epoch(7));
  EXPECT_EQ(chain_.owner()->decision, (Decision{1, 7}));
  EXPECT_EQ(chain_.first_offset(), Offset(40));
  EXPECT_FALSE(chain_.is_whole());
  EXPECT_EQ(take(claim(7, 99)), claim_void);
  EXPECT_EQ(take(records(7, 102), ends(101)), records_hold);
  EXPECT_TRUE(chain_.is_whole());
  EXPECT_EQ(take_at(Offset(60), records(50, 300), begins(300)), records_hold) << "more has been deleted";
  EXPECT_EQ(chain_.next(), Sequence(301));
  EXPECT_FALSE(chain_.is_whole());
}

TEST_F(KafkaChainTest, RecordsThatDoNotFitTheirOffsetsAreRefused) {
  const auto is_copy = HasSubstr("is a copy with other offsets");
  EXPECT_THAT(refusal(Offset(0), records(1, 1)), is_copy) << "before their claim";
  EXPECT_THAT(refusal(Offset(5), records(40, 1)), is_copy);
  EXPECT_EQ(take(head(KafkaMessageKind::identity)), passed);
  EXPECT_THAT(refusal(Offset(1), records(1, 1)), is_copy) << "nobody has claimed";
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_THAT(refusal(Offset(3), records(1, 1)), is_copy) << "their claim has moved up";
  KafkaHead of_another_claim = records(3, 1);
  of_another_claim.attempt = 9;
  EXPECT_THAT(refusal(Offset(4), of_another_claim), is_copy);
}

TEST_F(KafkaChainTest, OnlyClaimsBelowTheFirstCheckpointMayBeMissing) {
  EXPECT_EQ(take_at(Offset(40), records(7, 100), begins(100)), records_hold);
  EXPECT_EQ(take(records(3, 50)), records_void) << "a zombie";
  EXPECT_EQ(take(claim_of_epoch(42)), claim_holds);
  EXPECT_THAT(refusal(Offset(43), records(42, 101)), HasSubstr("claim at offset 41, which is not there"));
}

TEST_F(KafkaChainTest, ACopyIsRefusedIfARepeatedClaimHasMovedToTheOffsetOfTheFirst) {
  EXPECT_EQ(take_at(Offset(40), records(7, 100), begins(100)), records_hold);
  EXPECT_EQ(take(claim_of_epoch(43)), claim_holds);
  EXPECT_EQ(take(claim_of_epoch(43)), claim_holds);
  EXPECT_THAT(refusal(Offset(43), records(43, 101)), HasSubstr("is a copy"));
}

TEST_F(KafkaChainTest, ForeignRecordsAreSkipped) {
  KafkaHead foreign;
  foreign.kind = KafkaMessageKind::foreign;
  EXPECT_EQ(take(foreign), passed);
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(take(foreign), passed);
  EXPECT_EQ(take(records(2, 1)), records_hold);
}

TEST_F(KafkaChainTest, MessagesBeforeTheFirstCheckpointAreSkippedAfterADeletion) {
  EXPECT_EQ(take_at(Offset(40), records(7, 99)), passed);
  EXPECT_EQ(take(claim(2)), passed);
  EXPECT_EQ(take(records(3, 50), begins(50)), passed) << "a zombie";
  EXPECT_THAT(chain_.check_base().error().message, HasSubstr("offset 40 is the first one left"));
  EXPECT_EQ(take(records(7, 100), begins(100)), records_hold);
  EXPECT_TRUE(chain_.check_base());
  EXPECT_EQ(chain_.base(), Offset(43));
  EXPECT_EQ(chain_.first_offset(), Offset(40));
}

TEST_F(KafkaChainTest, ALaterEpochRevealsAVoidBase) {
  EXPECT_EQ(take_at(Offset(40), records(3, 50, 2), {Sequence(50), Sequence(50), false}), records_hold);
  EXPECT_EQ(take(records(7, 60), begins(60)), records_hold);
  EXPECT_EQ(chain_.base(), Offset(41));
  EXPECT_FALSE(chain_.is_whole());
  EXPECT_EQ(take(claim(43)), claim_holds);
  EXPECT_EQ(take(records(43, 70)), passed) << "its owner has recovered other records";
  EXPECT_FALSE(chain_.base());
}

TEST_F(KafkaChainTest, AClaimThatIsRepeatedBehindAVoidBaseDoesNotHideIt) {
  EXPECT_EQ(take_at(Offset(40), records(3, 50), begins(50)), records_hold);
  EXPECT_EQ(take(claim_of_epoch(7)), claim_holds);
  EXPECT_EQ(take(records(7, 60), begins(60)), passed) << "the repetition has fenced it";
  EXPECT_EQ(take(claim_of_epoch(44)), passed);
  EXPECT_EQ(take(records(44, 60), begins(60)), records_hold);
  EXPECT_EQ(chain_.base(), Offset(44));
}

TEST_F(KafkaChainTest, AWholeLogThatIsCopiedToHigherOffsetsHasNoBase) {
  EXPECT_EQ(take_at(Offset(2), claim_of_epoch(1)), passed);
  EXPECT_EQ(take(records(1, 5, 2), {Sequence(5), Sequence(5), false}), passed) << "it follows a gap";
  EXPECT_THAT(chain_.check_base().error().message, HasSubstr("a copy with other offsets"));
}

TEST_F(KafkaChainTest, WhatCannotBeIsRefused) {
  KafkaHead other = claim(1);
  other.journal = {6};
  EXPECT_THAT(refusal(Offset(0), other), HasSubstr("another journal"));
  other = claim(1);
  other.shard.shard = ShardId(3);
  EXPECT_THAT(refusal(Offset(0), other), HasSubstr("another type or shard"));
  KafkaHead identity = head(KafkaMessageKind::identity);
  identity.journal = {6};
  EXPECT_EQ(take(claim(1)), claim_holds);
  EXPECT_EQ(take(identity), passed) << "of a host that was second";
}

}  // namespace
}  // namespace shoal::journal
