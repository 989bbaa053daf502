// Goal: /v1/why merges the members' answers, worst first, and names those that are silent; the commands that
// it offers are safe to paste. Method: the route against fake members.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/api/issue_text.hpp"
#include "host/api/json_codec.hpp"
#include "host/http/router.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::management {
namespace {

class WhyRouteTest : public testing::Test {
 protected:
  Response get(const std::string& target) {
    Response delivered;
    const Handling handling =
        routes_.handle(Request{"GET", target, "localhost", {}, "", {}, ""},
                       [&](const std::function<Response()>& make) { delivered = make(); });
    return handling.response.value_or(delivered);
  }
  Why why() { return read_reply<Why>(get("/v1/why").body).value(); }
  void add_member(const std::string& name, Why part) {
    for (HealthIssue& issue : part.issues) issue.host = name;
    host_.fake_shards.add_member(name, MemberAnswer{200, write_json(value_of(part))});
  }

  FakeHost host_;
  Router routes_{host_.routes, {}};
};

TEST_F(WhyRouteTest, MergesTheIssuesOfAllMembersWorstFirst) {
  const HealthIssue shared{.code = "no_home",
                           .message = "no home",
                           .cause = "nobody can",
                           .severity = HealthIssue::Level::error,
                           .about = "car/1"};
  const auto late = [](const char* code, const char* partition, std::int64_t lag_ms) {
    return HealthIssue{.code = code, .about = partition, .lag_ms = lag_ms};
  };
  add_member("a", {.about = "",
                   .facts = {{"x", "1"}},
                   .issues = {{.code = "parked_entities"},
                              late("shard_moving", "t/0", 6'000),
                              shared,
                              late("overloaded", "t/1", 7'000)}});
  add_member(
      "b",
      {.about = "", .facts = {{"x", "1"}, {"y", "2"}}, .issues = {shared, late("turn_stuck", "t/0", 9'000)}});
  const Why merged = why();
  std::vector<std::string> codes;
  for (const HealthIssue& issue : merged.issues) codes.push_back(issue.code);
  EXPECT_THAT(codes, testing::ElementsAre("no_home", "turn_stuck", "overloaded", "parked_entities"));
  EXPECT_EQ(merged.summary, "no home: nobody can (and 3 more issues)");
  EXPECT_EQ(merged.facts.size(), 2U);
}

TEST_F(WhyRouteTest, SumsTheCountsOfEachTypeAndCode) {
  const auto one = [](const char* code, const char* type) {
    return HealthIssue{.code = code, .message = "its own", .about = type, .count = 1};
  };
  add_member("a", {.about = "", .issues = {one("parked_entities", "car"), one("parked_entities", "bus")}});
  add_member("b", {.about = "", .issues = {one("parked_entities", "car"), one("of_a_later_release", "car")}});
  add_member("c", {.about = "", .issues = {one("parked_entities", "car"), one("of_a_later_release", "car")}});
  std::vector<std::string> messages;
  for (const HealthIssue& issue : why().issues) messages.push_back(issue.message);
  EXPECT_THAT(messages, testing::ElementsAre("type car has 3 parked entities", "its own", "its own"));
}

TEST_F(WhyRouteTest, AnEntityIsFoundIfAnyMemberHasIt) {
  add_member("a", {.about = "car x"});
  EXPECT_EQ(why().is_found, std::nullopt);
  add_member("b", {.about = "car x", .is_found = false});
  EXPECT_EQ(why().summary, "car x was not found");
  add_member("c", {.about = "car x", .is_found = true});
  add_member("d", {.about = "car x", .is_found = false});
  EXPECT_EQ(why().summary, "nothing is wrong with car x");
}

TEST_F(WhyRouteTest, TheSummaryNamesEachPausedSourceOnce) {
  add_member("a", {.about = "", .paused_sources = {"x"}});
  add_member("b", {.about = "", .paused_sources = {"x", "y"}});
  EXPECT_EQ(why().summary, "paused: x y; to continue, run 'shoal source resume x y'");
}

TEST_F(WhyRouteTest, NamesAMemberThatIsSilentForASecond) {
  add_member("a", {});
  EXPECT_EQ(why().summary, "nothing is wrong");
  host_.fake_shards.add_member("b", error(ErrorCode::deadline, "it is silent"));
  EXPECT_EQ(why().summary, "b does not answer, and the other members report no issue");
  EXPECT_EQ(why().unanswered.at(0).reason, "it is silent");
  EXPECT_EQ(host_.fake_shards.call_timeout, std::chrono::seconds(1));
}

TEST_F(WhyRouteTest, AStandaloneHostAnswersByItself) {
  host_.status_value.issues = {{"overloaded", "t/0 is late", "its lane is busy"}};
  EXPECT_EQ(why().summary, "t/0 is late: its lane is busy");
  EXPECT_EQ(get("/v1/why?about=nothing").status, 404U);
}

TEST(WhyCommand, QuotesWhatAShellOrTheParserWouldInterpret) {
  const auto command_for = [](std::string_view id, std::size_t more_bytes = 0) {
    return why_command(entity_subject("car", 3, id, id.size() + more_bytes));
  };
  EXPECT_EQ(command_for("N384HA"), "shoal why car N384HA");
  EXPECT_EQ(command_for("a;rm'$x'"), R"(shoal why car 'a;rm'\''$x'\''')");
  EXPECT_EQ(command_for("--url"), "shoal why car %2D-url");
  EXPECT_EQ(command_for("++"), "shoal why car %2B+");
  EXPECT_EQ(command_for("a \nb"), "shoal why car a%20%0Ab");
  EXPECT_EQ(command_for("cut off", 1), "shoal why car/3");
}

}  // namespace
}  // namespace shoal::management
