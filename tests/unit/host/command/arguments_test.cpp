// Goal: arguments with a form of their own are read, everything else is refused with words. Method:
// examples and edges.
#include "host/command/arguments.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

namespace shoal::command {
namespace {

using testing::HasSubstr;

TEST(ReadManagement, TakesHostsWithAndWithoutPort) {
  struct Case {
    const char* text;
    const char* host;
    std::uint16_t port;
  };
  for (const Case& sample : {Case{"127.0.0.1:9000", "127.0.0.1", 9'000},
                             Case{"localhost", "localhost", 8'558}, Case{"[::1]:9000", "::1", 9'000},
                             Case{"[::1]", "::1", 8'558}, Case{"a.example:65535", "a.example", 65'535}}) {
    Client client;
    ASSERT_TRUE(read_management(sample.text, client)) << sample.text;
    EXPECT_EQ(client.host, sample.host);
    EXPECT_EQ(client.port, sample.port);
  }
}

TEST(ReadManagement, RefusesEverythingElse) {
  for (const char* text : {"", ":8558", "host:", "host:0", "host:65536", "host:80a", "host:-1", "::1", "[::1",
                           "[]:1", "[::1]9000"}) {
    Client client;
    const auto read = read_management(text, client);
    ASSERT_FALSE(read) << text;
    EXPECT_THAT(read.error().message, HasSubstr("write HOST:PORT")) << text;
    EXPECT_EQ(client.host, "127.0.0.1") << "what was refused changed something";
  }
}

TEST(ReadUrl, ReplacesTheWholeAddress) {
  using Address = std::tuple<std::string, int, bool>;
  Client client;
  const auto read = [&client](auto parse, const char* text) {
    EXPECT_TRUE(parse(text, client)) << text;
    return Address{client.host, client.port, client.uses_tls};
  };
  EXPECT_EQ(read(read_url, "https://a.example:8443/"), Address("a.example", 8'443, true));
  EXPECT_EQ(read(read_url, "http://10.0.0.1"), Address("10.0.0.1", 80, false));
  EXPECT_EQ(read(read_url, "https://[::1]"), Address("::1", 443, true));
  EXPECT_EQ(read(read_management, "localhost"), Address("localhost", 8'558, false));
}

TEST(ReadUrl, RefusesEverythingElse) {
  Client client;
  for (const char* text : {"", "a:8443", "ftp://a", "https://", "https:///", "https://a/v1", "https://a?b",
                           "https://a:0", "https://::1", "https://[::1"})
    EXPECT_THAT(read_url(text, client).error().message, HasSubstr("such as https://")) << text;
  EXPECT_EQ(read_url("https://joe:hunter2@a", client).error().message,
            "the URL must not contain credentials: set SHOAL_TOKEN instead");
  EXPECT_THAT(read_management("https://a", client).error().message, HasSubstr("--url"));
}

TEST(ReadTimeout, TakesOneMillisecondToADay) {
  EXPECT_EQ(read_timeout("1ms").value(), std::chrono::milliseconds{1});
  EXPECT_EQ(read_timeout("24h").value(), std::chrono::hours{24});
  for (const char* text : {"0s", "25h", "5", ""}) EXPECT_FALSE(read_timeout(text)) << text;
}

TEST(ReadInterval, TakesATenthOfASecondToADay) {
  EXPECT_EQ(read_interval("2s").value(), std::chrono::seconds{2});
  EXPECT_EQ(read_interval("500ms").value(), std::chrono::milliseconds{500});
  EXPECT_EQ(read_interval("100ms").value(), std::chrono::milliseconds{100});
  EXPECT_EQ(read_interval("24h").value(), std::chrono::hours{24});
  for (const char* text : {"", "0", "99ms", "86401s", "-1s", "0.5s", "1", "1s "}) {
    EXPECT_FALSE(read_interval(text)) << text;
  }
}

TEST(ReadTopic, TakesANameAndACount) {
  EXPECT_EQ(read_topic("flights:4").value(), (std::pair<std::string, int>{"flights", 4}));
  EXPECT_EQ(read_topic("a:1000").value().second, 1'000);
  for (const char* text :
       {"flights", "flights:", ":4", "flights:0", "flights:-1", "flights:1001", "flights:4x", ""}) {
    EXPECT_FALSE(read_topic(text)) << text;
  }
}

TEST(ReadAssignment, SplitsAtTheFirstEqualsSign) {
  EXPECT_EQ(read_assignment("a.b=c=d").value(), (std::pair<std::string, std::string>{"a.b", "c=d"}));
  EXPECT_EQ(read_assignment("a=").value().second, "");
  EXPECT_FALSE(read_assignment("a"));
  EXPECT_FALSE(read_assignment("=a"));
}

TEST(CheckJson, TakesOneValue) {
  for (const char* text : {"{}", "5", "\"a\"", "null", " [1, 2] "}) EXPECT_TRUE(check_json(text)) << text;
  for (const char* text : {"", "{", "{}{}", "five", "{\"a\":1}, \"message\":\"other\"", "\xff"}) {
    EXPECT_FALSE(check_json(text)) << text;
  }
}

TEST(Arguments, APauseEndsWithinAWeek) {
  EXPECT_EQ(read_pause("168h").value(), std::chrono::hours(168));
  for (const char* text : {"0s", "169h", "1", "ever"}) EXPECT_FALSE(read_pause(text)) << text;
}

TEST(Arguments, ASettingIsJsonOrAText) {
  EXPECT_EQ(setting_json("[1, 2.5]"), "[1,2.5]");
  EXPECT_EQ(setting_json("\"7\""), "\"7\"");
  EXPECT_EQ(setting_json("eu-1"), "\"eu-1\"");
  EXPECT_EQ(setting_json(""), "\"\"");
  EXPECT_EQ(setting_json(std::string(60'000, '[') + std::string(60'000, ']')).size(), 120'002U);
}

}  // namespace
}  // namespace shoal::command
