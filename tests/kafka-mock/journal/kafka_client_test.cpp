// Goal: what brokers answer to the Kafka log's writes is taken for what it says. Method: the mock cluster,
// told to answer with errors, or down.
#include "journal/kafka/kafka_client.hpp"

#include <gmock/gmock.h>
#include <librdkafka/rdkafka.h>

#include "journal/kafka/kafka_admin.hpp"
#include "tests/kafka-mock/host/kafka/test_cluster.hpp"
#include "tests/kafka-mock/journal/broker_side.hpp"
#include "tests/waiting.hpp"

namespace shoal::journal {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class KafkaClientTest : public testing::Test {
 protected:
  KafkaClientTest() { cluster_.make_topic("journal-list", 2); }

  KafkaClientOptions options(std::uint32_t timeout_ms = 60'000) const {
    KafkaClientOptions options;
    options.bootstrap_servers = cluster_.config().bootstrap_servers;
    options.client_id = "test";
    options.topic_prefix = "journal-";
    options.message_timeout_ms = timeout_ms;
    options.log = [](KafkaLogLevel, const std::string&) {};
    return options;
  }

  // The next write is answered with this.
  void answer(rd_kafka_resp_err_t code) { cluster_.fail_requests(kafka::api_produce, code, 1); }

  static void append_one(BrokerSide& side) {
    side.append(0);
    side.log->submit();
    const Sequence before = side.through[side.shard(0)];
    side.wait_for([&] { return side.through[side.shard(0)] != before || !side.failures.empty(); });
  }

  kafka::TestCluster cluster_;
};

TEST_F(KafkaClientTest, AShardIsClaimedAgainAfterAFailedWrite) {
  BrokerSide side(options(), "list", JournalId{1});
  side.claim(0);
  append_one(side);
  answer(RD_KAFKA_RESP_ERR_INVALID_RECORD);
  append_one(side);
  ASSERT_EQ(side.failures.size(), 1U);
  EXPECT_EQ(side.failures.front().reason, LogFailure::storage);
  side.failures.clear();
  side.claim(0);
  ASSERT_EQ(side.claims.size(), 2U) << side.refusals.front().message;
  append_one(side);
  EXPECT_EQ(side.through[side.shard(0)], Sequence(2));
  side.read(0);
  EXPECT_THAT(side.sequences[side.shard(0)], ElementsAre(1, 2));
}

// The old leader refuses a write. The new one refuses its retry, because it is not ready, but would accept
// the next write, which is submitted before that refusal arrives.
TEST_F(KafkaClientTest, NoWriteOvertakesARetryAfterALeaderChange) {
  BrokerSide side(options(), "list", JournalId{1});
  side.claim(0);
  append_one(side);
  for (const auto delay : {0ms, 1'000ms})
    cluster_.fail_request_late(kafka::api_produce, RD_KAFKA_RESP_ERR_NOT_LEADER_OR_FOLLOWER, delay);
  side.append(0);
  side.log->submit();
  ASSERT_TRUE(comes_true([this] { return cluster_.have_late_failures_begun(kafka::api_produce); }));
  side.append_and_wait(0, 1);
  ASSERT_TRUE(side.failures.empty()) << side.failures.front().message;
  side.read(0);
  EXPECT_THAT(side.sequences[side.shard(0)], ElementsAre(1, 2, 3));
}

TEST_F(KafkaClientTest, WhatABrokerRefusesForGoodEndsTheEpoch) {
  BrokerSide side(options(), "list", JournalId{1});
  side.claim(0);
  answer(RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  append_one(side);
  ASSERT_EQ(side.failures.size(), 1U);
  EXPECT_THAT(side.failures.front().message, HasSubstr("was not written"));
  EXPECT_THAT(side.failures.front().message, HasSubstr("--operation Write"));
}

TEST_F(KafkaClientTest, WhileTheBrokerIsAwayTheLogSaysSoAndGoesOn) {
  BrokerSide side(options(), "list", JournalId{1});
  side.claim(0);
  append_one(side);
  // On a busy machine the log may have waited for the broker already.
  side.full.clear();
  side.capacity = 0;
  cluster_.set_down();
  side.append(0);
  side.log->submit();
  side.wait_for([&] { return !side.full.empty(); });
  EXPECT_THAT(side.full, ElementsAre(HasSubstr("the journal is blocked: no broker")));
  EXPECT_TRUE(side.log->has_capacity());
  cluster_.set_up();
  side.wait_for([&] { return side.through[side.shard(0)] == Sequence(2); });
  EXPECT_TRUE(side.failures.empty());
  EXPECT_EQ(side.capacity, 1);
}

TEST_F(KafkaClientTest, WhatIsNotWrittenInTimeIsGivenUp) {
  // The writes that succeed have the same time, and have to connect within it.
  BrokerSide side(options(6'000), "list", JournalId{1});
  side.claim(0);
  append_one(side);
  cluster_.set_down();
  append_one(side);
  ASSERT_EQ(side.failures.size(), 1U);
  EXPECT_THAT(side.failures.front().message, HasSubstr("was not written"));
  cluster_.set_up();
  side.failures.clear();
  side.claim(0);
  ASSERT_EQ(side.claims.size(), 2U) << side.refusals.front().message;
  append_one(side);
  side.read(0);
  EXPECT_FALSE(side.sequences[side.shard(0)].empty());
}

// As brokers answer for a moment after a topic was made.
TEST_F(KafkaClientTest, ATopicWhosePartitionHasNoLeaderYetIsAskedForAgain) {
  BrokerSide(options(), "list", JournalId{1}).claim(0);
  const auto admin = KafkaAdmin::create(options());
  cluster_.fail_requests(kafka::api_list_offsets, RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION, 3);
  cluster_.fail_requests(kafka::api_list_offsets, RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH, 3);
  const auto outcome = admin.value()->check("list", JournalId{2}, 30s);
  ASSERT_TRUE(outcome) << outcome.error().message;
  EXPECT_EQ(outcome.value(), KafkaTopicState::recreated);
}

TEST_F(KafkaClientTest, AKeyThatLibrdkafkaRefusesIsNamedWithoutItsValue) {
  KafkaClientOptions wrong = options();
  wrong.producer = {{"sasl.mechanism", "SECRET"}, {"no.such.key", "hidden"}};
  const auto client = KafkaClient::create(wrong, [] {});
  ASSERT_FALSE(client);
  EXPECT_EQ(client.error().code, ErrorCode::bad_config);
  EXPECT_THAT(client.error().message, HasSubstr("\"no.such.key\""));
  EXPECT_THAT(client.error().message, testing::Not(HasSubstr("hidden")));
}

}  // namespace
}  // namespace shoal::journal
