// Goal: a broker outage does not flood the log. Method: librdkafka's lines, at given times.
#include "journal/kafka/repeated_failures.hpp"

#include <gtest/gtest.h>
#include <syslog.h>

#include "journal/kafka/kafka_config.hpp"

namespace shoal::journal {
namespace {

TEST(RepeatedFailures, AFailureIsLoggedAgainAfterThirtySeconds) {
  RepeatedFailures failures;
  const RepeatedFailures::TimePoint start;
  EXPECT_FALSE(failures.is_repeated("a: refused", start));
  EXPECT_TRUE(failures.is_repeated("a: refused", start + std::chrono::seconds(29)));
  EXPECT_FALSE(failures.is_repeated("a: refused", start + std::chrono::seconds(30)));
}

TEST(RepeatedFailures, FailuresBeyondTheLimitAreAlwaysLogged) {
  RepeatedFailures failures;
  for (std::size_t i = 0; i <= RepeatedFailures::failures_max; ++i)
    EXPECT_FALSE(failures.is_repeated(std::to_string(i), {}));
  EXPECT_TRUE(failures.is_repeated("0", {}));
  EXPECT_FALSE(failures.is_repeated(std::to_string(RepeatedFailures::failures_max), {}));
}

TEST(RepeatedFailures, OnlyARepeatedConnectionFailureBecomesADebugLine) {
  EXPECT_EQ(kafka_log_level(LOG_ERR, "FAIL", "a: refused (after 0ms in state CONNECT)"),
            KafkaLogLevel::error);
  EXPECT_EQ(kafka_log_level(LOG_ERR, "FAIL", "a: refused (after 7ms in state CONNECT)"),
            KafkaLogLevel::debug);
  EXPECT_EQ(kafka_log_level(LOG_ERR, "TXNERR", "a: refused"), KafkaLogLevel::error);
}

TEST(RepeatedFailures, ALoginThatAClosedConnectionCancelsIsNoError) {
  const std::string login = "b: SASL authentication error: ";
  const char* cancelled =
      "SaslAuthenticateRequest failed: Local: Broker transport failure (after 0ms in state DOWN)";
  EXPECT_EQ(kafka_log_level(LOG_ERR, "FAIL", login + cancelled), KafkaLogLevel::debug);
  EXPECT_EQ(kafka_log_level(LOG_ERR, "FAIL", login + "Authentication failed (after 3ms in state AUTH_REQ)"),
            KafkaLogLevel::error);
}

}  // namespace
}  // namespace shoal::journal
