// Goal: a bookmark saves fetching, and a log that has changed underneath it is treated as without it. Method:
// logs on a topic in memory, which is truncated or recreated between two owners.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/journal/kafka/kafka_side.hpp"

namespace shoal::journal {
namespace {

using kafka_side::KafkaSide;
using testing::ElementsAre;
using testing::IsEmpty;

class KafkaBookmark : public testing::Test {
 protected:
  // Record 3 is at offset 3, and the light checkpoint at offset 4.
  KafkaBookmark() {
    one_.claim();
    one_.append_and_commit(3);
    from_ = append_light(one_);
  }

  static ReadFrom append_light(KafkaSide& side) {
    ReadFrom from{{}, side.log->bookmark(side.shard)};
    from.sequence = side.log->append(side.shard, LightBegin{});
    side.log->append(side.shard, LightEnd{from.sequence});
    side.log->submit();
    side.settle();
    return from;
  }
  void resume(KafkaSide& side) const {
    side.log->claim({"list", ShardId(0), std::nullopt, 0, from_.bookmark});
    side.settle();
  }

  sim::MemoryKafka kafka_{1};
  KafkaSide one_{kafka_, 1};
  KafkaSide two_{kafka_, 2};
  ReadFrom from_;
};

TEST_F(KafkaBookmark, AClaimAndItsReadFetchOnlyTheTail) {
  resume(two_);
  ASSERT_EQ(two_.claims.size(), 1U);
  EXPECT_EQ(two_.claims[0].next, Sequence(6));
  EXPECT_EQ(two_.claims[0].decision, (Decision{0, 2}));
  EXPECT_EQ(two_.claims[0].earlier_lease_ms, kafka_side::test_lease_ms);
  two_.log->read(two_.shard, from_);
  two_.settle();
  EXPECT_THAT(two_.sequences, ElementsAre(4, 5));
  EXPECT_EQ(two_.client->take_lowest_fetched(0), Offset(3));
  EXPECT_EQ(kafka_.low(0), 0);
}

TEST_F(KafkaBookmark, AResumedClaimNoticesThatTheBeginningWasDeletedExternally) {
  kafka_.delete_before(0, 2);
  resume(two_);
  ASSERT_EQ(two_.refusals.size(), 1U);
  EXPECT_EQ(two_.refusals[0].reason, ClaimRefusal::damaged);
}

TEST_F(KafkaBookmark, AResumedClaimRepeatsADeletionThatWasUndone) {
  one_.checkpoint();
  one_.settle();
  const std::int64_t low = kafka_.low(0);
  from_ = append_light(one_);
  kafka_.undelete_from(0, 0);
  resume(two_);
  EXPECT_EQ(two_.client->take_lowest_fetched(0), Offset(low));
  EXPECT_EQ(kafka_.low(0), low);
}

TEST_F(KafkaBookmark, ARecreatedTopicIsScannedWhateverItsLength) {
  for (int records = 0; records < 6; ++records) {
    kafka_.recreate(0);
    KafkaSide writer(kafka_, 3);
    writer.claim();
    writer.append_and_commit(records);
    KafkaSide side(kafka_, 4);
    resume(side);
    ASSERT_EQ(side.claims.size(), 1U) << records;
    EXPECT_EQ(side.claims[0].next, Sequence(records + 1));
    EXPECT_EQ(side.claims[0].epochs.front().owner, OwnerId(3));
  }
}

TEST_F(KafkaBookmark, AChainThatIsResumedRepeatedlyDoesNotGrow) {
  for (std::uint64_t owner = 3; owner < 10; ++owner) {
    KafkaSide side(kafka_, owner);
    resume(side);
    ASSERT_THAT(side.refusals, IsEmpty());
    EXPECT_EQ(side.claims.at(0).epochs.size(), 2U);
    from_ = append_light(side);
  }
}

class KafkaLongLog : public KafkaBookmark {
 protected:
  KafkaLongLog() { one_.append_and_commit(95); }
  static void claim(KafkaSide& side, Epoch oldest_needed = Epoch(UINT64_MAX)) {
    side.log->claim({"list", ShardId(0), std::nullopt, 0, "", oldest_needed});
    side.settle();
  }
};

TEST_F(KafkaLongLog, ARecoveryWithoutABookmarkFetchesTheLogOnce) {
  claim(two_);
  ASSERT_EQ(two_.claims.size(), 1U);
  EXPECT_EQ(two_.claims[0].next, Sequence(101));
  EXPECT_EQ(two_.claims[0].earlier_lease_ms, kafka_side::test_lease_ms);
  two_.log->read(two_.shard, Sequence(1));
  two_.settle();
  EXPECT_EQ(two_.sequences.size(), 100U);
  EXPECT_LT(two_.client->fetched_count(), 115U);
}

TEST_F(KafkaLongLog, AClaimListsTheEpochsThatItsCallerNeeds) {
  claim(two_);
  two_.append_and_commit(10);
  KafkaSide three(kafka_, 3);
  claim(three, one_.claims.at(0).epoch);
  EXPECT_EQ(three.claims.at(0).epochs.size(), 3U);
}

TEST_F(KafkaLongLog, ALogWithoutBookmarksIsScanned) {
  kafka_.bookmarks.clear();
  claim(two_);
  EXPECT_EQ(two_.claims.at(0).next, Sequence(101));
}

TEST_F(KafkaLongLog, AClaimThatSkipsNoticesThatTheBeginningWasDeletedExternally) {
  kafka_.delete_before(0, 2);
  claim(two_);
  EXPECT_EQ(two_.refusals.at(0).reason, ClaimRefusal::damaged);
}

}  // namespace
}  // namespace shoal::journal
