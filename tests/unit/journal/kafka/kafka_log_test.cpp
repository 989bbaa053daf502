// Goal: a lane's view of the Kafka log: outcomes in order, chunks bounded, failures said once, nothing
// begun while no broker answers. Method: two logs on a topic in memory whose messages land as the test says.
#include "journal/kafka/kafka_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <map>

#include "journal/record_codec.hpp"
#include "tests/sim/journal/kafka_memory.hpp"
#include "tests/unit/journal/kafka/kafka_side.hpp"

namespace shoal::journal {
namespace {

using kafka_side::KafkaSide;
using kafka_side::test_lease_ms;
using sim::Landing;
using sim::MemoryKafka;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class KafkaLogTest : public testing::Test {
 protected:
  MemoryKafka kafka_{1};
  KafkaSide one_{kafka_, 1};
  KafkaSide two_{kafka_, 2};
};

TEST_F(KafkaLogTest, WhatWasCommittedIsReadByTheNext) {
  one_.claim();
  ASSERT_EQ(one_.claims.size(), 1U);
  EXPECT_EQ(one_.claims.front().earlier_lease_ms, 0U);
  one_.append_and_commit(3);
  EXPECT_EQ(one_.through, Sequence(3));
  two_.claim();
  ASSERT_EQ(two_.claims.size(), 1U);
  EXPECT_EQ(two_.claims.front().next, Sequence(4));
  EXPECT_EQ(two_.claims.front().earlier_lease_ms, test_lease_ms);
  EXPECT_EQ(two_.claims.front().decision, (Decision{0, 2}));
  two_.log->read(two_.shard, Sequence(2));
  two_.settle();
  EXPECT_THAT(two_.sequences, ElementsAre(2, 3));
  EXPECT_THAT(two_.ends, ElementsAre(2));

  one_.append_and_commit(1);
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_EQ(one_.failures.front().reason, LogFailure::newer_claim);
  EXPECT_THAT(one_.failures.front().message, HasSubstr("another host has owned it since epoch 5"));
  EXPECT_EQ(one_.through, Sequence(3));
}

TEST(KafkaLogPriority, APrioritizedShardGetsTheNextChunk) {
  MemoryKafka kafka(2);
  KafkaSide side(kafka, 1);
  side.partition_count = 2;
  const LogShard other{side.shard.type, ShardId(1)};
  const std::string state(300, 'x');
  for (const LogShard shard : {side.shard, other}) {
    side.log->claim({"list", shard.shard, std::nullopt, test_lease_ms});
    side.settle();
    for (int i = 0; i < 6; ++i) {
      side.log->append(shard, Snapshot{{"e", 1, 1, state}, {}});
      side.log->submit();
      side.settle();
    }
  }
  side.gives_back = false;
  for (const LogShard shard : {side.shard, other}) {
    side.log->read(shard, Sequence(1));
    side.settle();
  }
  side.log->prioritize(other);
  for (std::size_t i = 0; i < 6; ++i) {
    side.log->give_back(side.retained[i]);
    side.settle();
    EXPECT_EQ(side.retained.back().shard, other) << i;
  }
  EXPECT_THAT(side.ends, ElementsAre(6));
}

TEST_F(KafkaLogTest, AShardIsWatchedWhileItIsFollowedOrOwnedAfterACluster) {
  one_.claim();
  EXPECT_THAT(one_.watched, IsEmpty());
  two_.claim(Decision{5, 1});
  EXPECT_THAT(two_.watched, ElementsAre("list"));
  EXPECT_FALSE(two_.last_watch.expired());
  two_.log->close(two_.shard);
  two_.settle();
  EXPECT_TRUE(two_.last_watch.expired());
  two_.log->follower()->follow("list", ShardId(0));
  two_.log->follower()->refresh(0);
  EXPECT_FALSE(two_.last_watch.expired());
  two_.log->follower()->unfollow(two_.shard);
  EXPECT_TRUE(two_.last_watch.expired());
}

TEST_F(KafkaLogTest, AnIdleOwnerFindsANewerClaimByTheEndOfItsPartition) {
  one_.claim(Decision{5, 1});
  two_.claim();
  EXPECT_THAT(two_.watched, ElementsAre("list"));
  one_.see_end(kafka_.end(0));
  one_.poll();
  one_.poll();
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_EQ(one_.failures.front().reason, LogFailure::newer_claim);
}

TEST_F(KafkaLogTest, WhoTakesAShardFromAClusterDeletesFromItsSecondCheckpointOn) {
  one_.claim(Decision{5, 1});
  two_.claim();
  two_.checkpoint();
  two_.settle();
  EXPECT_EQ(kafka_.low(0), 0);
  two_.checkpoint();
  two_.settle();
  EXPECT_GT(kafka_.low(0), 0);
}

TEST_F(KafkaLogTest, ARequiredDeletionLeavesNoRecordBeforeTheCheckpoint) {
  one_.claim(Decision{5, 1});
  two_.claim();
  two_.log->require_deletion(two_.shard);
  two_.append(100);  // in the same commit
  two_.checkpoint();
  two_.settle();
  EXPECT_EQ(kafka_.low(0), kafka_.end(0) - 1);
  EXPECT_EQ(kafka_.at(0, kafka_.low(0)).find(std::string(100, 'x')), std::string::npos);
}

TEST_F(KafkaLogTest, AZombiesRecordsAtTheEndCostTheOwnerNothing) {
  one_.claim();
  two_.claim(Decision{5, 1});
  one_.append_and_commit(1);
  two_.see_end(kafka_.end(0));
  two_.log->poll(two_);
  two_.append_and_commit(1);  // while it peeks
  two_.see_end(kafka_.end(0) + 1);
  two_.poll();
  two_.poll();
  two_.append_and_commit(1);
  EXPECT_THAT(two_.failures, IsEmpty());
  EXPECT_EQ(two_.through, Sequence(2));
}

TEST_F(KafkaLogTest, AClaimWaitsForItsTopicAndAReadOfNothingEndsAtOnce) {
  one_.journal.reset();
  one_.claim();
  EXPECT_THAT(one_.claims, IsEmpty());
  one_.journal = JournalId{1};
  one_.settle();
  ASSERT_EQ(one_.claims.size(), 1U);
  one_.wakes = 0;
  one_.log->read(one_.shard, Sequence(1));
  EXPECT_EQ(one_.wakes, 1);
  one_.settle();
  EXPECT_THAT(one_.ends, ElementsAre(0));
}

TEST_F(KafkaLogTest, AStaleDecisionIsRefusedBeforeAnythingIsWritten) {
  one_.claim(Decision{5, 1});
  two_.claim(Decision{4, 9});
  ASSERT_EQ(two_.refusals.size(), 1U);
  EXPECT_EQ(two_.refusals.front().reason, ClaimRefusal::stale_decision);
  EXPECT_EQ(two_.refusals.front().standing, (Decision{5, 1}));
  EXPECT_EQ(kafka_.end(0), 1);
  two_.claim(Decision{5, 1});
  EXPECT_EQ(two_.refusals.back().reason, ClaimRefusal::newer_claim) << "each decision names one home";
  EXPECT_EQ(two_.refusals.back().standing, (Decision{5, 1}));
  one_.append_and_commit(1);
  EXPECT_EQ(one_.through, Sequence(1));
}

TEST_F(KafkaLogTest, OfTwoClaimsAtOnceTheFirstOffsetWins) {
  one_.log->claim({"list", ShardId(0), std::nullopt});
  two_.log->claim({"list", ShardId(0), std::nullopt});
  one_.poll();
  two_.poll();
  EXPECT_TRUE(two_.client->land(0, Landing::acknowledged));
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged));
  one_.settle();
  two_.settle();
  ASSERT_EQ(two_.claims.size(), 1U);
  ASSERT_EQ(one_.refusals.size(), 1U);
  EXPECT_EQ(one_.refusals.front().reason, ClaimRefusal::newer_claim);
  EXPECT_EQ(one_.refusals.front().standing, two_.claims.front().decision);
}

TEST_F(KafkaLogTest, AnAcknowledgementWithoutAnOffsetIsCommittedOnceItIsRead) {
  one_.log->claim({"list", ShardId(0), std::nullopt});
  one_.poll();
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged_without_offset));
  one_.settle();
  ASSERT_EQ(one_.claims.size(), 1U);
  for (int i = 0; i < 3; ++i) {
    one_.append();
    one_.log->submit();
  }
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged_without_offset));
  EXPECT_FALSE(one_.client->land(0, Landing::acknowledged)) << "an epoch's first message is sent alone";
  one_.poll();
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged_without_offset));
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged));
  one_.poll();
  EXPECT_EQ(one_.through, Sequence(3));
}

// Eight claims take all fetches, and end only when the test lets them land.
TEST_F(KafkaLogTest, ACommitDoesNotWaitBehindClaims) {
  constexpr std::uint32_t shards = 12;
  MemoryKafka kafka(shards);
  KafkaSide side(kafka, 1);
  side.claim();
  for (std::uint32_t shard = 1; shard < shards; ++shard)
    side.log->claim({"list", ShardId(shard), std::nullopt});
  side.append_and_commit(1);
  EXPECT_EQ(side.through, Sequence(1));

  side.log->read(side.shard, Sequence(1));  // waits behind the claims
  side.append();
  side.log->submit();
  EXPECT_TRUE(side.client->land(0, Landing::acknowledged_without_offset));
  side.poll();
  EXPECT_TRUE(side.client->land(1, Landing::acknowledged));
  side.poll();
  EXPECT_EQ(side.through, Sequence(2)) << "its look gets the first fetch that is free";
  EXPECT_THAT(side.ends, ElementsAre(1));
}

TEST_F(KafkaLogTest, AFailureEndsTheEpochAndTheShardMayBeClaimedAgain) {
  one_.claim();
  one_.append_and_commit(1);
  one_.append();
  one_.log->submit();
  one_.append();
  one_.log->submit();
  EXPECT_TRUE(one_.client->land(0, Landing::failed));
  EXPECT_TRUE(one_.client->land(0, Landing::acknowledged));
  one_.append();  // nobody has been told yet
  one_.poll();
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_EQ(one_.failures.front().reason, LogFailure::storage);
  EXPECT_THAT(one_.failures.front().message, HasSubstr("was not written: planned"));
  EXPECT_EQ(one_.through, Sequence(1));
  one_.claim();
  ASSERT_EQ(one_.claims.size(), 2U);
  EXPECT_EQ(one_.claims.back().next, Sequence(2)) << "what follows the gap is void";
  one_.append_and_commit(1);
  EXPECT_EQ(one_.through, Sequence(2));
}

TEST_F(KafkaLogTest, AClaimThatIsNotWrittenIsRefused) {
  one_.log->claim({"list", ShardId(0), std::nullopt});
  one_.poll();
  EXPECT_TRUE(one_.client->land(0, Landing::failed));
  one_.poll();
  ASSERT_EQ(one_.refusals.size(), 1U);
  EXPECT_EQ(one_.refusals.front().reason, ClaimRefusal::storage);
  EXPECT_EQ(one_.refusals.front().standing, std::nullopt);
}

TEST_F(KafkaLogTest, ChunksAreBoundedAndARecordMayFillAMessage) {
  one_.claim();
  one_.append_and_commit(9);
  for (int i = 0; i < 3; ++i) one_.append(250);  // one commit, three messages
  one_.log->submit();
  one_.settle();
  EXPECT_EQ(kafka_.end(0), 1 + 9 + 3);
  one_.gives_back = false;
  one_.log->read(one_.shard, Sequence(1));
  one_.settle();
  EXPECT_EQ(one_.retained.size(), 2U);
  EXPECT_THAT(one_.ends, IsEmpty());
  one_.gives_back = true;
  for (const ReadChunk& chunk : one_.retained) one_.log->give_back(chunk);
  one_.settle();
  EXPECT_THAT(one_.sequences, ElementsAre(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12));
  EXPECT_THAT(one_.ends, ElementsAre(12));
}

TEST_F(KafkaLogTest, AReadWaitsForWhatWasCommittedBeforeIt) {
  one_.claim();
  one_.append();
  one_.log->submit();
  one_.log->read(one_.shard, Sequence(1));
  one_.append();
  one_.log->submit();
  one_.poll();
  EXPECT_THAT(one_.ends, IsEmpty());
  one_.settle();
  EXPECT_THAT(one_.sequences, ElementsAre(1));
  EXPECT_THAT(one_.ends, ElementsAre(1));
}

TEST_F(KafkaLogTest, ACheckpointThatIsNotSubmittedHidesNothingFromARead) {
  one_.claim();
  one_.append();
  one_.log->submit();
  one_.log->append(one_.shard, CheckpointEnd{one_.log->append(one_.shard, CheckpointBegin{})});
  one_.append(370);  // finishes the checkpoint's message
  one_.settle();
  one_.log->read(one_.shard, {});
  one_.settle();
  EXPECT_THAT(one_.sequences, ElementsAre(1));
}

TEST_F(KafkaLogTest, ACheckpointThatIsCommittedDeletesOnceNoReadNeedsWhatIsBelow) {
  one_.claim();
  one_.append_and_commit(6);
  one_.gives_back = false;
  one_.log->read(one_.shard, Sequence(1));
  one_.poll();
  one_.checkpoint();
  one_.settle();
  EXPECT_EQ(one_.through, Sequence(8));
  EXPECT_EQ(kafka_.low(0), 0) << "a read needs it";
  EXPECT_FALSE(one_.log->has_deleted(one_.shard).value());
  one_.gives_back = true;
  for (const ReadChunk& chunk : one_.retained) one_.log->give_back(chunk);
  one_.settle();
  EXPECT_THAT(one_.sequences, ElementsAre(1, 2, 3, 4, 5, 6));
  EXPECT_EQ(kafka_.low(0), 7);
  EXPECT_TRUE(one_.log->has_deleted(one_.shard).value());
  two_.claim();
  ASSERT_EQ(two_.claims.size(), 1U);
  EXPECT_EQ(two_.claims.front().next, Sequence(9));
  two_.log->read(two_.shard, Sequence(1));
  two_.settle();
  EXPECT_THAT(two_.sequences, ElementsAre(7, 8)) << "from the checkpoint on";
}

TEST_F(KafkaLogTest, AnOutageIsReportedOnceWhileAWriteWaits) {
  one_.claim();
  const auto away = [](KafkaEvents& events) { events.broker_away("no broker answers"); };
  one_.client->inject(away);
  one_.poll();
  EXPECT_THAT(one_.full, IsEmpty()) << "nothing waits for one";
  one_.append();
  one_.log->submit();
  one_.client->inject(away);
  one_.client->inject(away);
  one_.poll();
  EXPECT_THAT(one_.full, ElementsAre("no broker answers"));
  EXPECT_TRUE(one_.log->has_capacity()) << "the lane still serves its other types";
  EXPECT_EQ(one_.through, Sequence(0));
  one_.settle();
  EXPECT_EQ(one_.capacity, 1);
  EXPECT_EQ(one_.through, Sequence(1));

  one_.append();
  one_.log->submit();
  one_.client->inject(away);
  one_.poll();
  EXPECT_TRUE(one_.client->land(0, Landing::failed));
  one_.poll();
  EXPECT_EQ(one_.failures.size(), 1U);
}

TEST_F(KafkaLogTest, AFetchThatFailsIsSaidOfWhatItWasFor) {
  const auto failed = [](KafkaEvents& events) { events.fetch_failed(KafkaPlace(0), "no such topic"); };
  one_.log->claim({"list", ShardId(0), std::nullopt});
  one_.client->inject(failed);
  one_.settle();
  ASSERT_EQ(one_.refusals.size(), 1U);
  EXPECT_THAT(one_.refusals.front().message, HasSubstr("no such topic"));
  one_.claim();
  one_.append_and_commit(1);
  one_.log->read(one_.shard, Sequence(1));
  one_.client->inject(failed);
  one_.settle();
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_THAT(one_.failures.front().message, HasSubstr("no such topic"));
}

TEST_F(KafkaLogTest, ATopicThatHasLostWhatWasReadIsRefused) {
  one_.claim();
  one_.append_and_commit(3);
  one_.log->close(one_.shard);
  one_.settle();
  kafka_.recreate(0);
  one_.claim();
  ASSERT_EQ(one_.refusals.size(), 1U);
  EXPECT_EQ(one_.refusals.front().reason, ClaimRefusal::damaged);
  EXPECT_THAT(one_.refusals.front().message,
              HasSubstr("its claim is at offset 0 of its topic, which this host has already read up to 5"));
  KafkaSide restarted{kafka_, 3};
  restarted.claim();
  EXPECT_EQ(restarted.claims.size(), 1U);
}

TEST_F(KafkaLogTest, ACloseIsSaidToTheNext) {
  one_.claim();
  one_.log->close(one_.shard);
  one_.settle();
  EXPECT_THAT(one_.closed, ElementsAre(one_.shard));
  two_.claim();
  ASSERT_EQ(two_.claims.size(), 1U);
  EXPECT_EQ(two_.claims.front().earlier_lease_ms, 0U);
}

// Also where its own claim, and those before it, are not in the topic any more.
TEST_F(KafkaLogTest, TheLongestLeaseIsWaitedForUntilAnOwnerHasClosed) {
  one_.claim(std::nullopt, 9'000);
  two_.claim(std::nullopt, 1'000);
  EXPECT_EQ(two_.claims.back().earlier_lease_ms, 9'000U);
  const Sequence begin = two_.log->append(two_.shard, CheckpointBegin{});
  two_.log->append(two_.shard, CheckpointEnd{begin});
  two_.append_and_commit(1);
  two_.settle();
  KafkaSide three{kafka_, 3};
  three.claim(std::nullopt, 1'000);
  ASSERT_EQ(three.claims.size(), 1U);
  EXPECT_EQ(three.claims.back().epochs.front().first, begin) << "the claims are gone";
  EXPECT_EQ(three.claims.back().earlier_lease_ms, 9'000U);
  three.log->close(three.shard);
  three.settle();
  KafkaSide four{kafka_, 4};
  four.claim(std::nullopt, 1'000);
  EXPECT_EQ(four.claims.back().earlier_lease_ms, 0U);
  KafkaSide five{kafka_, 5};
  five.claim();
  EXPECT_EQ(five.claims.back().earlier_lease_ms, 1'000U);
}

TEST_F(KafkaLogTest, RecordsKeepTheirOwnersLeaseApartFromEarlierOnes) {
  one_.claim(std::nullopt, 9'000);
  two_.claim(std::nullopt, 1'000);
  two_.append_and_commit(1);
  const KafkaHead head = decode_kafka_message(kafka_.at(0, 2)).value().head;
  EXPECT_EQ(head.lease_ms, 1'000U);
  EXPECT_EQ(head.earlier_lease_ms, 9'000U);
}

TEST_F(KafkaLogTest, ThereIsNoCapacityWhileTooMuchWaitsOrKafkaTakesNothing) {
  one_.claim();
  one_.append_and_commit(1);
  for (int i = 0; i < 7; ++i) {
    EXPECT_TRUE(one_.log->has_capacity());
    one_.append(i < 6 ? 1 : 100);
    one_.log->submit();
  }
  EXPECT_FALSE(one_.log->has_capacity()) << "the client has taken six";
  one_.settle();
  EXPECT_TRUE(one_.log->has_capacity());
  EXPECT_EQ(one_.through, Sequence(8));
  for (int i = 0; i < 7; ++i) one_.append(300);
  EXPECT_FALSE(one_.log->has_capacity());
  one_.log->submit();
  one_.settle();
  EXPECT_TRUE(one_.log->has_capacity());
}

}  // namespace
}  // namespace shoal::journal
