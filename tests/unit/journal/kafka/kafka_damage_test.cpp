// Goal: the Kafka log skips foreign records, and refuses a partition that is not its intact log. Method: two
// logs on a topic in memory, which the test writes to, recreates or copies.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/journal/kafka/kafka_side.hpp"

namespace shoal::journal {
namespace {

using kafka_side::KafkaSide;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class KafkaDamage : public testing::Test {
 protected:
  sim::MemoryKafka kafka_{1};
  KafkaSide one_{kafka_, 1};
  KafkaSide two_{kafka_, 2};
};

TEST_F(KafkaDamage, ForeignRecordsAreSkippedAndReportedOnce) {
  kafka_.append(0, "before the claim");
  one_.claim();
  kafka_.append(0, "before a commit");
  one_.append_and_commit(2);
  kafka_.append(0, "");
  one_.see_end(kafka_.end(0));
  one_.settle();
  one_.log->close(one_.shard);
  one_.settle();
  one_.claim();
  one_.log->read(one_.shard, Sequence(1));
  one_.settle();
  EXPECT_THAT(one_.failures, IsEmpty());
  EXPECT_THAT(one_.sequences, ElementsAre(1, 2, 3));
  EXPECT_THAT(one_.foreign, ElementsAre(0, 2, 5));
}

TEST_F(KafkaDamage, AForeignRecordInARecreatedTopicEndsTheEpoch) {
  one_.claim();
  one_.append_and_commit(2);
  kafka_.recreate(0);
  kafka_.append(0, "deleted externally");
  one_.append_and_commit(1);
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_EQ(one_.failures.front().reason, LogFailure::damaged);
}

TEST_F(KafkaDamage, ACopyIsRefusedAndLeftAsItIs) {
  one_.claim();
  one_.append_and_commit(2);
  one_.checkpoint();
  one_.append_and_commit(1);
  ASSERT_GT(kafka_.low(0), 0);
  kafka_.mirror(0, 0);
  const std::int64_t end = kafka_.end(0);
  two_.claim();
  ASSERT_EQ(two_.refusals.size(), 1U);
  EXPECT_EQ(two_.refusals.front().reason, ClaimRefusal::damaged);
  EXPECT_THAT(two_.refusals.front().message, HasSubstr("shard 0 of list: the log is a copy"));
  EXPECT_EQ(kafka_.low(0), 0);
  EXPECT_EQ(kafka_.end(0), end);
}

TEST_F(KafkaDamage, AWrongChecksumIsDamageToWhoOwnsAndToWhoClaims) {
  one_.claim();
  kafka_.append(0, kafka_.at(0, 0) + "x");
  one_.append_and_commit(1);
  ASSERT_EQ(one_.failures.size(), 1U);
  EXPECT_EQ(one_.failures.front().reason, LogFailure::damaged);
  EXPECT_THAT(one_.failures.front().message, HasSubstr("offset 1 of its topic"));
  two_.claim();
  ASSERT_EQ(two_.refusals.size(), 1U);
  EXPECT_EQ(two_.refusals.front().reason, ClaimRefusal::damaged);
}

TEST_F(KafkaDamage, AnotherJournalIsRefused) {
  one_.claim();
  two_.journal = JournalId{2};
  two_.claim();
  ASSERT_EQ(two_.refusals.size(), 1U);
  EXPECT_EQ(two_.refusals.front().reason, ClaimRefusal::damaged);
  EXPECT_THAT(two_.refusals.front().message, HasSubstr("another journal"));
}

}  // namespace
}  // namespace shoal::journal
