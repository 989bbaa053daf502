// Goal: any host shows the whole cluster in one small document, whatever some members do, and serves the
// dashboard's files. Method: the routes against fake members that answer as the test says.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/features/diagnostics/overview/cluster_activity.hpp"
#include "host/features/diagnostics/overview/report_wire.hpp"
#include "tests/unit/host/http/large_cluster.hpp"
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

class OverviewRoutesTest : public RoutesTest {
 protected:
  Json document(const std::string& target) { return Json::parse(get(target).body); }
  void add_member(const std::string& name, Result<MemberAnswer> answer) {
    const MemberName member = host_.fake_shards.add_member(name, std::move(answer));
    std::vector<ClusterMember>& members = host_.fake_cluster.shown.members;
    if (member.uid == 1) members.clear();
    members.push_back({member.address, name, member.uid, "Up", {}, true, {}});
  }
  static MemberAnswer answer_with(const HostReport& report) { return {200, encode_report(report)}; }
};

TEST_F(OverviewRoutesTest, AStandaloneHostShowsItself) {
  host_.is_alone = true;
  const Json overview = document("/v1/overview?by=entities&host=host-1");
  EXPECT_EQ(overview["cluster"], nullptr);
  EXPECT_EQ(overview["hosts"], Json::parse(R"([{"name": "host-1", "status": "Up", "busy_percent": 41,
                                                "entities": 12, "turns": 900.2, "cells": "12",
                                                "cell_names": ["aircraft/0", "aircraft/1"],
                                                "zone": null}])"));
  EXPECT_EQ(overview["shards"][1], Json::parse(R"({"type": "aircraft", "shard": 1, "state": "open", "lag": 7,
                                                   "lag_ms": 300, "work_us": 50, "entities": 2})"));
  EXPECT_EQ(document("/v1/timeline")["events"][0]["message"], "it moved");
  expect_problem(get("/v1/overview?by=colour"), 400, "invalid_argument");
}

TEST_F(OverviewRoutesTest, NamesTheMembersThatDoNotAnswerAndShowsTheRest) {
  HostReport late = report_with_shards({1, 2, 5});
  late.shards[0].lag_ms = 240'000;
  late.sources[0].state = "held";
  late.issues = {{"stuck", "it is stuck", "", "", "", HealthIssue::Level::error}};
  HostReport calm = report_with_shards({0, 1});
  calm.issues = {{"parked", "it is parked"}};
  add_member("a-10", answer_with(calm));
  add_member("a-9", answer_with(late));
  add_member("silent", error(ErrorCode::deadline, "it is silent"));
  add_member("garbled", MemberAnswer{200, "{}"});
  add_member("outdated", MemberAnswer{404, "{}"});
  host_.fake_cluster.shown.members[2].is_reachable = false;
  host_.fake_cluster.shown.members.push_back({"new:1", "newcomer1", 9, "Joining", {}, true, {}});
  host_.fake_activity.type_homes = {{"aircraft", {{1}, {2}, {2, true, true}, {2}, {3}, {0, false}}},
                                    {"other", {{2}}}};
  const Json overview = document("/v1/overview");
  Json rows;
  for (const Json& host : overview["hosts"]) rows.push_back({host["name"], host["status"], host["cells"]});
  EXPECT_EQ(rows, Json::parse(R"([["a-9", "Up", "3mo o"], ["a-10", "Up", "0"], ["silent", "Unreachable", "?"],
    ["garbled", "Up", ""], ["outdated", "Up", ""], ["newcomer1", "Joining", ""]])"));
  EXPECT_EQ(overview["totals"]["records_in"], 2'000.2);
  EXPECT_EQ(overview["totals"]["p99_us"], 213);
  EXPECT_EQ(overview["sources"][0]["state"], "held");
  EXPECT_EQ(overview["types"][0]["entities"], 24);
  EXPECT_EQ(overview["types"][0]["unassigned"], 1);
  EXPECT_EQ(overview["issues"][0]["code"], "stuck");
  EXPECT_EQ(overview["issues"].size(), 2U);
  ASSERT_EQ(overview["unanswered"].size(), 3U);
  EXPECT_EQ(overview["unanswered"][0]["reason"], "it is silent");
  EXPECT_EQ(host_.fake_shards.call_timeout, std::chrono::seconds(1));
}

TEST_F(OverviewRoutesTest, AddsUpTheEdgesOfAllMembers) {
  HostReport report = report_with_shards({});
  report.edges = {{{"a", Edge::Kind::records, "b"}, 0.1}};
  add_member("first", answer_with(report));
  report.edges = {{{"a", Edge::Kind::records, "b"}, 0.2}, {{"a", Edge::Kind::messages, "b"}, 5}};
  report.sources[0].topics = {"flights"};
  add_member("second", answer_with(report));
  const Json overview = document("/v1/overview");
  EXPECT_EQ(overview["edges"], Json::parse(R"([{"from": "a", "kind": "messages", "to": "b", "rate": 5},
                                               {"from": "a", "kind": "records", "to": "b", "rate": 0.3}])"));
  EXPECT_EQ(overview["sources"][0]["topics"], Json::array({"flights"}));
}

TEST_F(OverviewRoutesTest, AMemberAnswersWithItsOwnReportOnly) {
  add_member("a", answer_with({}));
  EXPECT_EQ(host_.fake_activity.reports, 0);
  const Handling handling = routes_.handle(MemberRequest{"GET", "/v1/overview"}, {});
  EXPECT_EQ(decode_report(handling.response.value().body).value().shards.size(), 2U);
  EXPECT_TRUE(host_.fake_shards.called.empty());
}

TEST_F(OverviewRoutesTest, StaysSmallWithAHundredTroubledHostsAndTenThousandShards) {
  make_large_cluster(host_, 100);
  const std::string body = get("/v1/overview").body;
  EXPECT_LE(body.size(), 30'000U);
  const Json overview = Json::parse(body);
  EXPECT_EQ(overview["hosts"][99]["cells"], std::string(100, '0'));
  EXPECT_EQ(overview["issues"].size() + overview["issues_omitted"].get<std::size_t>(), 100U);
}

TEST_F(OverviewRoutesTest, ServesTheDashboardUnderAStrictPolicy) {
  for (const char* target : {"/", "/ui", "/?x"}) EXPECT_EQ(get(target).headers, "Location: ui/\r\n");
  const Response page = get("/ui/");
  EXPECT_THAT(page.body, testing::StartsWith("<!doctype html>"));
  EXPECT_THAT(page.headers, testing::HasSubstr("default-src 'none'; script-src 'self';"));
  const Response script = get("/ui/vendor/lit-html.js");
  EXPECT_EQ(script.content_type, "text/javascript; charset=utf-8");
  EXPECT_THAT(script.headers, testing::HasSubstr("Content-Encoding: gzip"));
  EXPECT_THAT(script.body, testing::StartsWith("\x1f\x8b"));
  expect_problem(get("/ui/../v1/status"), 404, "not_found");
  expect_problem(post("/ui/", "{}"), 404, "not_found");
  Request rebound = request("GET", "/ui/");
  rebound.host = "evil.example";
  expect_problem(call(rebound), 421, "foreign_host");
}

TEST(GatheringTest, ViewersShareOneGatheringAndItsResultForASecond) {
  Gathering<int>::Clock::time_point now;
  const auto gathering = std::make_shared<Gathering<int>>([&now] { return now; });
  std::vector<Gathering<int>::Finish> started;
  std::vector<int> seen;
  const auto view = [&] {
    gathering->get([&](const auto& document) { seen.push_back(*document); },
                   [&](const auto& finish) { started.push_back(finish); });
  };
  view();
  view();
  started.at(0)(7);
  now += std::chrono::milliseconds(999);
  view();
  EXPECT_EQ(started.size(), 1U);
  now += std::chrono::milliseconds(1);
  view();
  started.at(1)(8);
  EXPECT_THAT(seen, testing::ElementsAre(7, 7, 7, 8));
}

TEST(HistoryMergeTest, AddsUpTheFinishedPeriodsOfTheLastHour) {
  const MemberReplies replies{
      {{1, "a", ""}, encode_history({{639, {5}}, {998, {0.1, 0, 0, 0, 1, 5}}, {999, {1}}, {1'000, {1}}})},
      {{2, "b", ""}, encode_history({{998, {0.2, 0, 0, 0, 2, 3}}})}};
  const TotalsHistory history = merge_histories(replies, 10'005'000);
  EXPECT_THAT(history.time_ms, testing::ElementsAre(9'990'000, 10'000'000));
  EXPECT_THAT(history.records_in, testing::ElementsAre(0.3, 1));
  EXPECT_THAT(history.lag, testing::ElementsAre(3, 0));
  EXPECT_THAT(history.lag_ms, testing::ElementsAre(5, 0));
}

TEST(ReportWireTest, RejectsEveryTruncationAndSurvivesEveryChangedByte) {
  HostReport report = report_with_shards({0, 1});
  report.issues = {{"code", "message"}};
  report.event_time = {{{.type = "aircraft", .held_by = WatermarkHold{}}}, {{.source = "flights"}}};
  // A host of the previous release omits the last byte, and also the edges until it has learned the cluster
  // version.
  const std::size_t former_end = encode_report(report).size() - sizeof(std::uint16_t) - 1;
  report.edges = {{{"aircraft", Edge::Kind::records, "alerts"}, 1}};
  const std::string bytes = encode_report(report);
  EXPECT_EQ(encode_report(decode_report(bytes + "later fields").value()), bytes);
  const ClusterLayout layout{0, "a", nullptr, {{"aircraft", {{1}, {1}}}}};
  for (std::size_t index = 0; index < bytes.size(); ++index) {
    const bool is_former = index == former_end || index == bytes.size() - 1;
    EXPECT_EQ(decode_report(bytes.substr(0, index)).has_value(), is_former) << index;
    std::string changed = bytes;
    changed[index] = '\xff';
    EXPECT_EQ(ClusterActivity(layout, {{{1, "a", ""}, changed}}).overview({}).hosts.at(0).cells.size(), 2U);
  }
}

}  // namespace
}  // namespace shoal::management
