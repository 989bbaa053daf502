// Goal: the call route passes on its path, query and body unchanged, and an idempotency key belongs to the
// token that sent it. Method: the routes against a fake host, without a socket.
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

class CallRoutesTest : public RoutesTest {
 protected:
  // Returns the key that the host gets.
  std::string key_at_host(const std::string& target, const std::string& token, const std::string& key) {
    Request made = request("POST", target, R"({"message": "m"})");
    made.idempotency_keys = {key};
    if (!token.empty()) made.caller = std::make_shared<const Caller>(Caller{token, {Grant{Right::admin}}});
    EXPECT_LT(call(made).status, 300U);
    return host_.asked.back().idempotency_key;
  }
};

TEST_F(CallRoutesTest, TheBodyIsTheMessageAndTheResponseIsTheReply) {
  const std::string body = " {\"cents\": 18446744073709551616 }\n";
  const Response response = post("/v1/call/account/a%2F%00+/deposit?timeout_ms=70", body);
  EXPECT_EQ(response.status, 200U);
  EXPECT_EQ(response.body, "{\"flights\":3}");
  EXPECT_EQ(timeout_.count(), 70);
  const EntityMessage& asked = host_.asked.at(0);
  EXPECT_EQ(asked.type, "account");
  EXPECT_EQ(asked.id, std::string("a/\0+", 4));
  EXPECT_EQ(asked.message, "deposit");
  EXPECT_EQ(asked.body, body);
  EXPECT_EQ(asked.timeout_ms, 70U);
}

TEST_F(CallRoutesTest, TheBodyAndTheTimeoutAreOptional) {
  EXPECT_EQ(post("/v1/call/account/17/look", "").status, 200U);
  EXPECT_EQ(host_.asked.at(0).body, "");
  EXPECT_EQ(host_.asked.at(0).timeout_ms, 5'000U);
}

TEST_F(CallRoutesTest, RefusesBadParameters) {
  for (const std::string rest : {"17/m?timeout_ms=0", "17/m?timeout_ms=86400001", "17/m?timeout_ms=1s",
                                 "17/m?body=1", "17/m?message=other", "17/", "/m", "17/%m"})
    expect_problem(post("/v1/call/account/" + rest, "{}"), 400, "invalid_argument");
  EXPECT_TRUE(host_.asked.empty());
}

TEST_F(CallRoutesTest, ACallThatMayHaveRunNeverGets503) {
  host_.ask_result = error(ErrorCode::unreachable, "the home was lost");
  expect_problem(post("/v1/call/account/17/m", "{}"), 504, "in_doubt");
  host_.ask_result = Reply{SHOAL_STATUS_OVERLOADED, SHOAL_CODEC_JSON, "", "the entity's own reply"};
  expect_problem(post("/v1/call/account/17/m", "{}"), 422, "overloaded");
}

TEST_F(CallRoutesTest, AClientEncodesTheBodyVerbatim) {
  const CallRequest made{{{"account", "a b"}, "deposit", "[1, 2]", 70}};
  const EncodedRequest encoded = encode_request(endpoints::call_entity.operation, value_of(made));
  EXPECT_EQ(encoded.target, "/v1/call/account/a%20b/deposit?timeout_ms=70");
  EXPECT_EQ(encoded.body, "[1, 2]");
}

// Journals contain the hash, so it must not change.
TEST_F(CallRoutesTest, AKeyBelongsToItsTokenOnEveryRoute) {
  for (const std::string target : {"/v1/call/t/1/m", "/v1/entities/t/1/ask", "/v1/entities/t/1/tell"}) {
    EXPECT_EQ(key_at_host(target, "", "k"), "k");
    EXPECT_EQ(key_at_host(target, "shop", "k"), "5be8.5ed34f9811e543895f92f5005a3657fb");
    EXPECT_NE(key_at_host(target, "shop", "k"), key_at_host(target, "bank", "k"));
    EXPECT_NE(key_at_host(target, "shop", "2k"), key_at_host(target, "shop2", "k"));
  }
}

}  // namespace
}  // namespace shoal::management
