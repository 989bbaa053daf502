// Goal: who has no answer from Kafka learns why, and what to do. Method: errors in the words of
// librdkafka, at times of the test's own.
#include "journal/kafka/kafka_connections.hpp"

#include <gmock/gmock.h>

namespace shoal::journal {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using namespace std::chrono_literals;

constexpr const char* refused =
    "kafka-1:9092/bootstrap: Connect to ipv4#10.0.0.1:9092 failed: Connection refused (after 0ms in state "
    "CONNECT)";
constexpr const char* unresolved =
    "inside:9092/1: Failed to resolve 'inside:9092': Name or service not known (after 1ms in state CONNECT)";

class KafkaConnectionsTest : public testing::Test {
 protected:
  KafkaConnections connections_{"kafka-1:9092, kafka-2:9092"};
  const KafkaConnections::Clock::time_point now_ = KafkaConnections::Clock::now();
};

TEST_F(KafkaConnectionsTest, AnAddressOfTheConfigurationIsCorrectedThere) {
  connections_.failed(RD_KAFKA_RESP_ERR__TRANSPORT, refused, now_);
  connections_.failed(RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN, "1/1 brokers are down", now_);
  EXPECT_EQ(
      connections_.no_answer(now_),
      std::string(refused) + " (_TRANSPORT); check kafka.bootstrap_servers and that the brokers are running");
}

TEST_F(KafkaConnectionsTest, AnAddressThatTheBrokersGiveIsCorrectedThere) {
  connections_.failed(RD_KAFKA_RESP_ERR__RESOLVE, unresolved, now_);
  connections_.failed(RD_KAFKA_RESP_ERR__TRANSPORT, refused, now_);
  EXPECT_THAT(connections_.no_answer(now_),
              AllOf(HasSubstr("Failed to resolve 'inside:9092'"), HasSubstr("advertised.listeners"),
                    Not(HasSubstr("bootstrap_servers"))));
}

TEST_F(KafkaConnectionsTest, WhatSecuritySaysLeadsToItsKeys) {
  connections_.failed(RD_KAFKA_RESP_ERR__AUTHENTICATION,
                      "sasl_ssl://kafka-1:9092/bootstrap: SASL authentication error", now_);
  EXPECT_THAT(connections_.no_answer(now_), HasSubstr("check the security keys in [kafka.client]"));
}

TEST_F(KafkaConnectionsTest, ABrokerThatAnswersHasNotFailedAnyMore) {
  connections_.failed(RD_KAFKA_RESP_ERR__TRANSPORT, refused, now_);
  connections_.answered("kafka-2:9092/2");
  EXPECT_THAT(connections_.failure(now_), HasSubstr("Connection refused"));
  connections_.answered("kafka-1:9092/1");
  EXPECT_THAT(connections_.failure(now_), IsEmpty());
  EXPECT_THAT(connections_.no_answer(now_), HasSubstr("they did before; check that they are running"));
}

// librdkafka says it again after 30 s, if it lasts.
TEST_F(KafkaConnectionsTest, AFailureIsForgottenWhenItIsNotSaidAgain) {
  connections_.failed(RD_KAFKA_RESP_ERR__TRANSPORT, refused, now_);
  EXPECT_THAT(connections_.failure(now_ + 31s), HasSubstr("Connection refused"));
  EXPECT_THAT(connections_.failure(now_ + 41s), IsEmpty());
  EXPECT_THAT(connections_.no_answer(now_ + 41s), HasSubstr("check kafka.bootstrap_servers"));
}

TEST_F(KafkaConnectionsTest, AFailedTokenRequestIsRememberedAlthoughItIsReportedOnce) {
  connections_.failed(RD_KAFKA_RESP_ERR__AUTHENTICATION, "Failed to acquire SASL OAUTHBEARER token: refused",
                      now_);
  EXPECT_THAT(connections_.failure(now_ + 1h), HasSubstr("token: refused; check the token endpoint"));
  connections_.answered("kafka-1:9092/1");  // the former token is still valid
  EXPECT_THAT(connections_.failure(now_ + 1h), IsEmpty());
  connections_.failed(RD_KAFKA_RESP_ERR__AUTHENTICATION, "kafka-1:9092/1: invalid_token", now_ + 2h);
  EXPECT_THAT(connections_.failure(now_ + 2h),
              AllOf(HasSubstr("invalid_token"), HasSubstr("token: refused")));
}

TEST_F(KafkaConnectionsTest, ErrorsOfOtherKindsAndBrokersBeyondTheBoundAreDropped) {
  connections_.failed(RD_KAFKA_RESP_ERR__FATAL, "a fatal error", now_);
  EXPECT_THAT(connections_.failure(now_), IsEmpty());
  for (std::size_t i = 0; i < 2 * KafkaConnections::brokers_max; ++i) {
    connections_.failed(RD_KAFKA_RESP_ERR__TRANSPORT, "b" + std::to_string(i) + ":1/1: refused", now_);
  }
  connections_.answered("b31:1/1");
  EXPECT_THAT(connections_.failure(now_), HasSubstr("b30:1"));
}

}  // namespace
}  // namespace shoal::journal
