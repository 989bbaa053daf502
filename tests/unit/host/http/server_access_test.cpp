// Goal: the server checks each request's token before its body. Method: raw requests over a real socket.

#include <gmock/gmock.h>

#include <list>

#include "host/http/buffer_budget.hpp"
#include "server_fixture.hpp"
#include "token_fixture.hpp"

namespace shoal::management {
namespace {

class ServerAccessTest : public ServerTest {
 protected:
  void SetUp() override {
    admin_ = "Authorization: " + tokens_.add("ops", {"admin"}) + "\r\n";
    shop_ = "Authorization: " + tokens_.add("shop", {"admin"}) + "\r\n";
    ServerOptions options;
    options.buffered_bytes_max = 8 * 1024 * 1024;
    options.request_timeout = std::chrono::minutes(10);
    options.tokens = TokenFile::open(tokens_.path).value();
    options.audit = [this](std::string_view line) { lines_.emplace_back(line); };
    start(options);
  }
  void TearDown() override { server_.reset(); }

  TemporaryTokens tokens_;
  std::string admin_;
  std::string shop_;
  std::vector<std::string> lines_;
};

TEST_F(ServerAccessTest, RefusesBeforeTheBodyIsSent) {
  for (const char* expect : {"", "Expect: 100-continue\r\n"}) {
    RawConnection connection = connect();
    connection.send("POST " + ask_target + " HTTP/1.1\r\n" + host_header() + expect +
                    "Content-Length: 1000\r\n\r\n");
    const std::string response = connection.read_response();
    expect_problem(response, 401);
    EXPECT_THAT(response, testing::HasSubstr("WWW-Authenticate: Bearer\r\n"));
    EXPECT_THAT(response, testing::HasSubstr("Connection: close\r\n"));
  }
}

TEST_F(ServerAccessTest, TheBodyOfARefusedRequestIsNotTakenForARequest) {
  RawConnection connection = connect();
  connection.send(post_text(ask_target, get_text("/livez")));
  expect_problem(connection.read_response(), 401);
  connection.close_sending();
  EXPECT_EQ(connection.read_response(), "");
}

TEST_F(ServerAccessTest, TheUploadsOfOneTokenLeaveBuffersToTheOthers) {
  std::list<RawConnection> uploads;
  const auto begins_upload = [&](const std::string& token) {
    uploads.push_back(connect());
    uploads.back().send("POST " + ask_target + " HTTP/1.1\r\n" + host_header() + token +
                        "Expect: 100-continue\r\nContent-Length: 1048576\r\n\r\n");
    return uploads.back().read_response().starts_with("HTTP/1.1 100 ");
  };
  for (int upload = 0; upload < 3; ++upload) EXPECT_TRUE(begins_upload(shop_));
  EXPECT_FALSE(begins_upload(shop_));
  EXPECT_TRUE(begins_upload(admin_));
}

TEST(BufferBudgetTest, TheUnreadResponsesOfOneTokenBlockOnlyThatToken) {
  BufferBudget budget;
  budget.add("slow", 1'000);
  EXPECT_FALSE(budget.admits("slow", 0, 100));
  EXPECT_TRUE(budget.admits("other", 25, 100));
  EXPECT_FALSE(budget.admits("other", 26, 100));
  budget.remove("slow", 1'000);
  EXPECT_TRUE(budget.admits("slow", 100, 100));
}

TEST_F(ServerAccessTest, OnlyAnEndpointWithABodyWaitsForALargeOne) {
  const std::string headers = admin_ + "Content-Length: 1000000\r\n";
  for (const auto& [target, status] : {std::pair{"/livez", 413U}, {"/no/such/path", 404U}}) {
    RawConnection connection = connect();
    connection.send(get_text(target, headers));
    expect_problem(connection.read_response(), status);
  }
}

TEST_F(ServerAccessTest, ATokenDoesNotCarryOverToTheNextRequest) {
  RawConnection connection = connect();
  connection.send(get_text("/v1/status", admin_) + get_text("/v1/status"));
  EXPECT_EQ(status_line(connection.read_response()), "HTTP/1.1 200 OK");
  expect_problem(connection.read_response(), 401);
}

TEST_F(ServerAccessTest, TheAuditLineNamesTheLocalUser) {
  RawConnection connection = connect();
  connection.send(post_text("/v1/types/account/resume", "{}", admin_));
  connection.read_response();
  server_->stop();
  const std::string user = "\\(uid " + std::to_string(::geteuid()) + "\\)";
  EXPECT_THAT(lines_,
              testing::ElementsAre(testing::ContainsRegex("^audit: token ops from 127.0.0.1:[0-9]+ " + user +
                                                          ": POST /v1/types/account/resume .* -> 200$")));
}

}  // namespace
}  // namespace shoal::management
