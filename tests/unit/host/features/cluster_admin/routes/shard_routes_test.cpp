// Goal: any host says where the shards are, passes a look at an entity on to its home, and makes one list
// of those of all members. Method: the routes against fake members that answer as the test says.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "host/api/json_codec.hpp"
#include "host/api/types.hpp"
#include "host/http/router.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::management {
namespace {

using Json = nlohmann::json;

class ShardRoutesTest : public testing::Test {
 protected:
  template <class AnyRequest>
  Response respond(const AnyRequest& request) {
    std::optional<Response> delivered;
    const Handling handling =
        routes_.handle(request, [&](const std::function<Response()>& make) { delivered = make(); });
    EXPECT_NE(handling.response.has_value(), delivered.has_value());
    return handling.response.value_or(delivered.value_or(Response{}));
  }
  Response call(const std::string& method, const std::string& target, const std::string& body = {}) {
    return respond(Request{method, target, "localhost", {}, "application/json", {}, body});
  }
  Json get(const std::string& target) {
    const Response response = call("GET", target);
    EXPECT_EQ(response.status, 200U) << response.body;
    return Json::parse(response.body);
  }
  static void expect_problem(const Response& response, unsigned status, const std::string& words) {
    EXPECT_EQ(response.status, status) << response.body;
    EXPECT_EQ(response.content_type, "application/problem+json");
    EXPECT_THAT(response.body, testing::HasSubstr(words));
  }

  FakeHost host_;
  FakeShards& shards_ = host_.fake_shards;
  Router routes_{host_.routes, {}};
  const Error silent_ = error(ErrorCode::deadline, "it is silent");
  const MemberAnswer lacks_{404, R"({"detail": "no such type"})"};
};

TEST_F(ShardRoutesTest, AHostThatRunsAloneIsTheHomeOfItsShards) {
  shards_.table_result = ShardTable{{}, {{"t", 0, MemberName{0, "me", ""}}}, {}};
  shards_.here = {{"t", 0, "open", 0, 12}};
  EXPECT_EQ(get("/v1/shards/t"), Json::parse(R"({"coordinator": null, "issues": [], "unanswered": [],
    "shards": [{"type": "t", "shard": 0, "home": {"name": "me", "address": null}, "former": null,
                "phase": "open", "since_ms": null, "entities": 12, "cause": null, "reason": null,
                "pin": null}]})"));
  EXPECT_EQ(shards_.table_type, "t");
  EXPECT_FALSE(get("/v1/entities/t").contains("unanswered"));
}

TEST_F(ShardRoutesTest, OnlyTheHomeOfAShardSaysItsPhase) {
  shards_.here = {{"t", 0, "open", 7, 12}, {"t", 2, "open", 7, 1}};
  const Response of_a = respond(MemberRequest{"GET", "/v1/shards"});
  const MemberName a = shards_.add_member("a", MemberAnswer{200, of_a.body});
  const MemberName b = shards_.add_member("b", silent_);
  shards_.table_result = ShardTable{
      a, {{"t", 0, a, {}, 5}, {"t", 1, a, {}, 5}, {"t", 2, b, {}, 5}, {"t", 3, a, b, 5}, {"t", 4}}, {}};
  const Json document = get("/v1/shards");
  Json seen;
  for (const Json& one : document["shards"]) seen.push_back({one["phase"], one["since_ms"], one["entities"]});
  EXPECT_EQ(seen, Json::parse(R"([["open", 7, 12], ["opening", 5, 0], ["unknown", 5, null],
                                  ["moving", 5, null], ["homeless", null, 0]])"));
  EXPECT_EQ(document["coordinator"]["name"], "a");
  EXPECT_EQ(document["shards"][3]["former"]["address"], "b:1");
  EXPECT_EQ(document["unanswered"],
            Json::parse(R"([{"name": "b", "address": "b:1", "reason": "it is silent"}])"));
  EXPECT_EQ(shards_.call_timeout, std::chrono::seconds(3));
}

TEST_F(ShardRoutesTest, EachReaderReportsItsOwnLag) {
  shards_.readers = {{"t", 0, {"", sharding::ReaderState::caught_up, 3, 4}}};
  const MemberName a =
      shards_.add_member("a", MemberAnswer{200, respond(MemberRequest{"GET", "/v1/shards"}).body});
  const MemberName b = shards_.add_member("b", silent_);
  shards_.table_result = ShardTable{
      a,
      {{.type = "t", .shard = 0, .standby_hosts = {a, b}}, {.type = "t", .shard = 1, .warming_host = a}},
      {}};
  const Json shards = get("/v1/shards")["shards"];
  EXPECT_EQ(shards[0]["standbys"], Json::parse(R"([
    {"host": "a", "state": "caught_up", "lag_bytes": 3, "lag_ms": 4},
    {"host": "b", "state": "blocked", "lag_bytes": 0, "lag_ms": 0, "problem": "the host did not reply"}])"));
  EXPECT_EQ(shards[1]["warming_up"]["state"], "starting");
  EXPECT_FALSE(shards[0].contains("warming_up") || shards[1].contains("standbys"));
}

TEST_F(ShardRoutesTest, AkkasDocumentsHaveTheTypesAndTheOpenShardsOfThisHost) {
  shards_.add_member("a", silent_);
  shards_.table_result = ShardTable{{}, {{"t", 0}, {"t", 1}, {"u", 0}}, {}};
  shards_.here = {{"t", 0, "opening", 0, 0}, {"t", 1, "open", 0, 12}};
  EXPECT_EQ(get("/cluster/shards"), Json::parse(R"({"entityTypeKeys": ["t", "u"]})"));
  EXPECT_EQ(get("/cluster/shards/t"), Json::parse(R"({"regions": [{"shardId": "1", "numEntities": 12}]})"));
}

TEST_F(ShardRoutesTest, TheHomeAnswersForItsEntity) {
  shards_.home = std::optional(shards_.add_member("b", MemberAnswer{200, R"({"state":1.0})"}));
  EXPECT_EQ(call("HEAD", "/v1/entities/t/a%2Fb").body, R"({"state":1.0})");
  shards_.answers.at("b") = lacks_;
  expect_problem(call("GET", "/v1/entities/t/x/history?from=3"), 404, "no such type");
  shards_.answers.at("b") = MemberAnswer{204, ""};
  const Response unparked = call("POST", "/v1/entities/t/x/unpark", "{}");
  EXPECT_EQ(std::pair(unparked.status, unparked.content_type), std::pair(204U, std::string()));
  EXPECT_EQ(shards_.called, (std::vector<MemberRequest>{{"GET", "/v1/entities/t/a%2Fb"},
                                                        {"GET", "/v1/entities/t/x/history?from=3"},
                                                        {"POST", "/v1/entities/t/x/unpark", "{}"}}));
  EXPECT_EQ(host_.described_id + host_.history_id + host_.unparked_id, "");
}

TEST_F(ShardRoutesTest, AHomeThatIsSilentOrMissingIsNamed) {
  shards_.home = std::optional(shards_.add_member("b", silent_));
  expect_problem(call("GET", "/v1/entities/t/x"), 504, "home is b (b:1), and it is silent");
  shards_.home = error(ErrorCode::unavailable, "shard 3 moves");
  expect_problem(call("GET", "/v1/entities/t/x"), 503, "shard 3 moves");
}

TEST_F(ShardRoutesTest, AChangeThatALostMemberMayHaveMadeIsInDoubt) {
  shards_.home = std::optional(shards_.add_member("b", error(ErrorCode::unreachable, "it is lost")));
  expect_problem(call("GET", "/v1/entities/t/x"), 503, "it is lost");
  expect_problem(call("POST", "/v1/entities/t/x/unpark", "{}"), 504, "in_doubt");
  expect_problem(call("POST", "/v1/types/t/resume", "{}"), 504, "in_doubt");
}

TEST_F(ShardRoutesTest, TheRequestOfAMemberIsNeverPassedOnAndLoadsNoModule) {
  shards_.home = std::optional(shards_.add_member("b", silent_));
  expect_problem(respond(MemberRequest{"POST", "/v1/entities/t/x/unpark", "{}"}), 503, "do not agree");
  EXPECT_EQ(respond(MemberRequest{"GET", "/v1/entities/t"}).status, 200U);
  EXPECT_TRUE(shards_.called.empty());
  expect_problem(respond(MemberRequest{"POST", "/v1/modules", R"({"path": "/a.so"})"}), 422, "a member may");
  EXPECT_EQ(host_.loaded_path, "");
}

TEST_F(ShardRoutesTest, ListsAreMergedInTheOrderOfTheirIdsBytes) {
  shards_.add_member("a", MemberAnswer{200, R"({"type": "t", "truncated": false, "ids": ["%FF", "b"],
                                                "parked": [{"id": "%FF"}, {"id": "b"}]})"});
  shards_.add_member("b", MemberAnswer{200, R"({"type": "t", "truncated": false, "ids": ["a", "b"],
                                                "parked": [{"id": "a"}]})"});
  shards_.add_member("without-module", lacks_);
  EXPECT_EQ(get("/v1/entities/t?limit=3"),
            Json::parse(R"({"type": "t", "ids": ["a", "b", "%FF"], "truncated": false, "unanswered": []})"));
  EXPECT_EQ(get("/v1/parked/t?limit=2"), Json::parse(R"({"type": "t", "parked": [{"id": "a"}, {"id": "b"}],
                                                         "truncated": true, "unanswered": []})"));
}

TEST_F(ShardRoutesTest, WhoHasNoPartInAListIsNamedWithTheReason) {
  shards_.add_member("a", MemberAnswer{200, R"({"type": "t", "truncated": true, "ids": []})"});
  shards_.add_member("b", silent_);
  shards_.add_member("c", MemberAnswer{503, R"({"detail": "it waits"})"});
  shards_.add_member("d", MemberAnswer{200, R"({"type": 5})"});
  shards_.add_member("e", MemberAnswer{200, std::string(100'000, '[')});
  const Json document = get("/v1/entities/t");
  std::vector<std::string> reasons;
  for (const Json& member : document["unanswered"]) reasons.push_back(member["reason"]);
  const auto unreadable = testing::HasSubstr("cannot be read");
  EXPECT_THAT(reasons, testing::ElementsAre("it is silent", "it waits", unreadable, unreadable));
  EXPECT_EQ(document["truncated"], true);
}

TEST_F(ShardRoutesTest, ATypeIsUnknownOnlyWhereAllSaySo) {
  shards_.add_member("a", lacks_);
  expect_problem(call("GET", "/v1/entities/t"), 404, "no such type");
  shards_.add_member("b", silent_);
  expect_problem(call("GET", "/v1/entities/t"), 503, "b (b:1): it is silent");
}

TEST_F(ShardRoutesTest, AChangeOfATypeGoesToAllMembersOnceItIsChecked) {
  shards_.add_member("a", lacks_);
  shards_.add_member("b", MemberAnswer{200, R"({"type": "t"})"});
  EXPECT_EQ(call("POST", "/v1/types/t/resume", "{").status, 400U);
  EXPECT_EQ(Json::parse(call("POST", "/v1/types/t/resume", "{}").body),
            Json::parse(R"({"type": "t", "unanswered": []})"));
  EXPECT_EQ(shards_.called.size(), 2U);
}

TEST_F(ShardRoutesTest, TheMessagesOfATypeAreReadAsTheyWereWritten) {
  shards_.message_list = {{"m", SHOAL_CODEC_MSGPACK, 1}};
  const auto read = read_type_description(call("GET", "/v1/types/t").body);  // as from an older member
  ASSERT_TRUE(read);
  const MessageInfo& message = read.value().messages.at(0);
  EXPECT_EQ(std::tuple(message.name, message.codec, message.flags), std::tuple("m", 2U, 1U));
  const auto is_read = [](const std::vector<MessageInfo>& messages) {
    return read_type_description(write_json(value_of(TypeDescription{{"t", messages}}))).has_value();
  };
  EXPECT_FALSE(is_read({{"m"}, {"m"}}));
  EXPECT_FALSE(is_read({{"m", 3}}));
  EXPECT_FALSE(is_read({{"m/{id}"}}));
  std::vector<MessageInfo> many(8'192);
  for (std::size_t index = 0; index < many.size(); ++index) many[index].name = fmt::format("m{}", index);
  EXPECT_TRUE(is_read(many));
  many.push_back({"more"});
  EXPECT_FALSE(is_read(many));
  EXPECT_FALSE(read_type_description(R"({"type": "t", "messages": [{"name": "m", "codec": -1e300}]})"));
}

}  // namespace
}  // namespace shoal::management
