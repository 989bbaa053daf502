// Goal: only a usable token is accepted, and no error shows one. Method: texts, and real commands.

#include "host/kafka/token_source.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::kafka {
namespace {

using testing::HasSubstr;

Result<Token> token_of(const std::string& script,
                       std::chrono::milliseconds timeout = std::chrono::minutes(1)) {
  config::Kafka kafka;
  kafka.token_command = {"sh", "-c", script};
  return fetch_token(kafka, timeout, [] { return true; });
}

TEST(TokenSourceTest, AJwtHasAnExpiry) {
  // The claims are {"exp":3000000000.5}, {"exp":1000} and {"exp":"x"}.
  EXPECT_EQ(
      parse_token(" e30.eyJleHAiOjMwMDAwMDAwMDAuNX0=.c2ln\n").value().expiry->time_since_epoch().count(),
      3'000'000'000);
  EXPECT_THAT(parse_token("e30.eyJleHAiOjEwMDB9.").error().message, HasSubstr("expired at 1970-01-01"));
  for (const char* opaque : {"e30.eyJleHAiOiJ4In0.", "abc", "..", "a.b.c", "a.W10.c"})
    EXPECT_FALSE(parse_token(opaque).value().expiry) << opaque;
}

TEST(TokenSourceTest, OnlyStdoutIsTheToken) {
  EXPECT_EQ(token_of("echo deprecated >&2; echo abc").value().value, "abc");
  EXPECT_EQ(token_of("sleep 600 & echo abc").value().value, "abc") << "a daemon keeps the pipe open";
}

TEST(TokenSourceTest, JunkIsRefusedWithoutBeingQuoted) {
  EXPECT_EQ(token_of(R"(echo '{"token": "abc"}')").error().message,
            "the output of kafka.token_command is not a single token, without quotes, JSON or other text");
  EXPECT_THAT(token_of("true").error().message, HasSubstr("is empty"));
  EXPECT_THAT(token_of("head -c 1000000 /dev/zero | tr '\\0' a").error().message, HasSubstr("longer than"));
}

TEST(TokenSourceTest, AFailureShowsTheLastLineOfStderrWithoutTokens) {
  const std::string message =
      token_of("echo abc; echo first >&2; echo 'no abc, t=0123456789abcdef0123456789abcdef' >&2; exit 3")
          .error()
          .message;
  EXPECT_EQ(message, "kafka.token_command ended with exit code 3: no ********, ********");
  EXPECT_THAT(token_of("exec /usr/local/bin/there-is-no-such-program").error().message,
              HasSubstr("/usr/local/bin/there-is-no-such-program"));
}

TEST(TokenSourceTest, ACommandThatDoesNotEndIsKilled) {
  for (const char* script : {"sleep 600", "yes"})
    EXPECT_THAT(token_of(script, std::chrono::milliseconds(50)).error().message,
                HasSubstr("did not end within"));
}

}  // namespace
}  // namespace shoal::kafka
