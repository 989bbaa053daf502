// Goal: the routes of strategies ask the coordinator what the request says, wherever it is, and say whether
// a change that has no answer may count. Method: the routes against a fake coordinator and fake members.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "shoal/allocation_json.hpp"
#include "tests/unit/host/http/fake_coordinator.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::management {
namespace {

using Json = nlohmann::json;

class CoordinatorRoutes : public testing::Test {
 protected:
  CoordinatorRoutes() {
    shards_.coordinator_api = &coordinator_;
    shards_.add_member("b", MemberAnswer{200, "{}"});
  }

  template <class AnyRequest>
  Response respond(const AnyRequest& request) {
    std::optional<Response> delivered;
    handling_ = routes_.handle(request, [&](const std::function<Response()>& make) { delivered = make(); });
    EXPECT_NE(handling_.response.has_value(), delivered.has_value());
    return handling_.response.value_or(delivered.value_or(Response{}));
  }
  Response call(const MemberRequest& sent) {
    return respond(Request{sent.method, sent.target, "localhost", {}, "application/json", {}, sent.body});
  }
  Json document(const MemberRequest& sent) {
    const Response response = call(sent);
    EXPECT_EQ(response.status, 200U) << response.body;
    return Json::parse(response.body);
  }
  void expect_problem(const MemberRequest& sent, unsigned status, const std::string& words) {
    const Response response = call(sent);
    EXPECT_EQ(response.status, status) << sent.target << " " << response.body;
    EXPECT_THAT(response.body, testing::HasSubstr(words)) << sent.target;
  }
  void b_is_the_coordinator() { coordinator_.other = std::optional(shards_.member_list[0]); }

  const std::vector<MemberRequest> reads_{{"GET", "/v1/strategies"},
                                          {"POST", "/v1/plans", R"({"type": "t"})"},
                                          {"POST", "/v1/plans/7/answer", R"({"homes": [0]})"},
                                          {"GET", "/v1/shards/t/pins"},
                                          {"GET", "/v1/shards/t/2"},
                                          {"GET", "/v1/entities/t/x/shard"}};
  const std::vector<MemberRequest> changes_{{"POST", "/v1/strategies/pause", R"({"for_ms": 1})"},
                                            {"POST", "/v1/strategies/resume", "{}"},
                                            {"POST", "/v1/plans", R"({"type": "t", "mode": "use"})"},
                                            {"POST", "/v1/plans/7/apply", "{}"},
                                            {"PUT", "/v1/shards/t/pins", R"({"pins": {}})"},
                                            {"PUT", "/v1/shards/t/2/pin", R"({"host": "b"})"},
                                            {"DELETE", "/v1/shards/t/2/pin"},
                                            {"POST", "/v1/shards/t/2/move", R"({"host": "b"})"}};
  FakeHost host_;
  FakeShards& shards_ = host_.fake_shards;
  FakeCoordinator coordinator_;
  Router routes_{host_.routes, {}};
  Handling handling_;
};

TEST_F(CoordinatorRoutes, APlanIsAskedAsWrittenAndHasItsView) {
  const Json plan = document({"POST", "/v1/plans", R"({"type": "t", "mode": "trial", "strategy": "s",
    "settings": {"z": [ 1, "x" ], "a": null}, "join": 2, "leave": ["b"]})"});
  const auto& asked = coordinator_.last<sharding::PlanRequest>();
  EXPECT_EQ(std::tuple(asked.type, asked.mode, asked.strategy, asked.joining),
            std::tuple("t", sharding::PlanRequest::Mode::trial, "s", 2U));
  EXPECT_EQ(asked.settings, (std::vector<sharding::Setting>{{"a", "null"}, {"z", R"([1,"x"])"}}));
  EXPECT_THAT(asked.leaving, testing::ElementsAre("b"));
  EXPECT_EQ(view_from_json(plan["view"].dump()), coordinator_.plan.view);
  EXPECT_EQ(plan["moves"][0], Json::parse(R"({"shard": 2, "from": "a", "to": "b", "reason": "a had more",
    "work_us": 125000, "memory_bytes": 1572864, "log_bytes": 2048})"));

  document({"POST", "/v1/plans/8/answer", R"({"homes": [1, 0]})"});
  EXPECT_EQ(coordinator_.last<sharding::TrialRequest>().plan, 8U);
  EXPECT_THAT(coordinator_.last<sharding::TrialRequest>().answer.homes, testing::ElementsAre(1, 0));
  EXPECT_EQ(document({"POST", "/v1/plans/9/apply", "{}"})["view"], nullptr);
  EXPECT_EQ(coordinator_.last<sharding::ApplyRequest>().plan, 9U);
}

TEST_F(CoordinatorRoutes, TheStrategyOfAValidPlanGoesIntoTheApplication) {
  const MemberRequest use{"POST", "/v1/plans", R"({"type": "aircraft", "mode": "use"})"};
  coordinator_.has_strategy = false;
  document({"POST", "/v1/plans", R"({"type": "aircraft"})"});
  EXPECT_TRUE(coordinator_.used.empty());
  for (const MemberRequest& request : {use, MemberRequest{"POST", "/v1/plans/7/apply", "{}"}}) {
    EXPECT_EQ(document(request)["applied"], true);
    EXPECT_EQ(coordinator_.last<sharding::AwaitRequest>().plan, 7U);
    EXPECT_THAT(std::exchange(coordinator_.used, {}),
                testing::ElementsAre(testing::FieldsAre(
                    "aircraft", "mine", testing::ElementsAre(testing::Pair("threshold", "2")))));
  }
  coordinator_.result = error(ErrorCode::invalid_argument, "it rejects its settings");
  expect_problem(use, 400, "rejects its settings");
  EXPECT_TRUE(coordinator_.used.empty());
  coordinator_.result = success();
  coordinator_.use_result = error(ErrorCode::already_exists, "a revision is converging");
  expect_problem(use, 409, "converging");
}

TEST_F(CoordinatorRoutes, ThePinsThatWereReadCanBePutBack) {
  using Mode = sharding::PinsRequest::Mode;
  const Json pins = document({"GET", "/v1/shards/aircraft/pins"});
  EXPECT_EQ(pins, Json::parse(R"({"type": "aircraft", "pins": {"a": [2], "b": [1, 17]}})"));
  EXPECT_EQ(coordinator_.last<sharding::PinsRequest>().mode, Mode::change);
  document({"PUT", "/v1/shards/aircraft/pins", pins.dump()});
  EXPECT_EQ(coordinator_.last<sharding::PinsRequest>().mode, Mode::replace);
  EXPECT_EQ(coordinator_.last<sharding::PinsRequest>().pins, coordinator_.pins.pins);
}

TEST_F(CoordinatorRoutes, TheLargestPinsAndPlanGoFromHostToHost) {
  const std::string name(63, 'h');
  Json pins;
  coordinator_.plan.moves.clear();
  coordinator_.plan.view.shards.resize(sharding::shards_max, coordinator_.plan.view.shards[0]);
  for (std::uint32_t shard = 0; shard < sharding::shards_max; ++shard) {
    pins[name + std::to_string(shard % 100)].push_back(shard);
    coordinator_.plan.moves.push_back({shard, name, name, std::string(allocation_reason_bytes_max, 'r')});
  }
  document({"PUT", "/v1/shards/t/pins", Json{{"pins", pins}}.dump()});
  EXPECT_EQ(coordinator_.last<sharding::PinsRequest>().pins.size(), sharding::shards_max);
  EXPECT_EQ(call({"POST", "/v1/plans", R"({"type": "t"})"}).status, 200U);
  expect_problem({"PUT", "/v1/shards/t/pins", Json{{"pins", pins}}.dump(4)}, 413, "remove the whitespace");
}

TEST_F(CoordinatorRoutes, WhatCannotBeReadReachesNobody) {
  const auto refuses = [&](const char* method, const char* target,
                           const std::map<std::string, std::string>& bodies) {
    for (const auto& [body, words] : bodies) expect_problem({method, target, body}, 400, words);
  };
  refuses("POST", "/v1/plans",
          {{"{}", "missing. The entity type"},
           {R"({"type": "t", "mode": "x"})", "show, use, trial"},
           {R"({"type": "t", "settings": []})", "must be an object"},
           {R"({"type": "t", "settings": {"a": 1, "a": 2}})", "appears twice"},
           {R"({"type": "t", "join": 4294967296})", "from 0 to 4294967295"},
           {R"({"type": "t", "leave": [1]})", "leave[0]"}});
  refuses("POST", "/v1/plans/1/answer", {{"{}", "missing"}, {R"({"homes": [-1]})", "homes[0]"}});
  refuses("POST", "/v1/strategies/pause",
          {{R"({"type": "t"})", "missing. The duration"},
           {R"({"for_ms": 0})", "from 1 to 604800000"},
           {R"({"for_ms": 18446744073709551615})", "from 1 to 604800000"}});
  refuses("POST", "/v1/strategies/resume", {{R"({"type": ""})", "not empty"}});
  refuses("PUT", "/v1/shards/t/pins",
          {{"{}", "removes all pins"},
           {R"({"type": "u", "pins": {}})", "type in the path"},
           {R"({"pins": {"a": [1], "b": [1]}})", "shard 1 appears twice"},
           {R"({"pins": {"": [1]}})", "name must have"},
           {R"({"pins": {"a": [4294967296]}})", "pins.a[0]"}});
  refuses("PUT", "/v1/shards/t/1/pin", {{"{}", "missing. A member's name"}});
  expect_problem({"GET", "/v1/shards/t/4294967296"}, 404, "there is no shard");
  expect_problem({"POST", "/v1/plans/x/apply", "{}"}, 404, "there is no plan");
  EXPECT_TRUE(coordinator_.asked.empty());
}

TEST_F(CoordinatorRoutes, AMemberPassesOnWhatTheCoordinatorAnswersItself) {
  b_is_the_coordinator();
  for (const auto& requests : {reads_, changes_}) {
    for (const MemberRequest& request : requests) {
      coordinator_.asked.clear();
      EXPECT_EQ(call(request).body, "{}");
      EXPECT_EQ(shards_.called.back(), request);
      EXPECT_TRUE(coordinator_.asked.empty());
      EXPECT_EQ(respond(request).status, 200U) << request.target;
      EXPECT_EQ(coordinator_.asked.size(), 1U);
    }
  }
}

TEST_F(CoordinatorRoutes, WhileThereIsNoCoordinatorAllIsRepeated) {
  coordinator_.other = error(ErrorCode::unavailable, "there is none");
  for (const MemberRequest& request : {reads_[0], changes_[0]}) {
    expect_problem(request, 503, "there is none");
    EXPECT_EQ(handling_.retry_period, std::chrono::seconds(5));
  }
}

TEST_F(CoordinatorRoutes, AChangeThatMayCountIsNotRepeatedAndSaysSo) {
  coordinator_.result = error(ErrorCode::unreachable, "it has stopped");
  for (const MemberRequest& request : reads_) expect_problem(request, 503, "it has stopped\"");
  for (const MemberRequest& request : changes_) expect_problem(request, 504, "stopped; the change may have");
  b_is_the_coordinator();
  shards_.answers.at("b") = error(ErrorCode::deadline, "it is silent");
  expect_problem(reads_[0], 504, "the coordinator is b (b:1), and it is silent\"");
  expect_problem(changes_[0], 504, "in_doubt");
  shards_.answers.at("b") = error(ErrorCode::overloaded, "it was not sent");
  expect_problem(changes_[0], 503, "it was not sent\"");
}

TEST_F(CoordinatorRoutes, AHostThatRunsAloneRefuses) {
  shards_.coordinator_api = nullptr;
  for (const auto& requests : {reads_, changes_}) {
    for (const MemberRequest& request : requests) expect_problem(request, 422, "set cluster.seeds");
  }
}

TEST_F(CoordinatorRoutes, WhatALaterVersionHasWrittenIsShown) {
  coordinator_.shard.cause = static_cast<sharding::Cause>(200);
  coordinator_.shard.choice.settings = {{"a", "{"}};
  const Json shard = document({"GET", "/v1/shards/t/2"});
  EXPECT_EQ(shard["cause"], nullptr);
  EXPECT_EQ(shard["settings"]["a"], "{");
}

}  // namespace
}  // namespace shoal::management
