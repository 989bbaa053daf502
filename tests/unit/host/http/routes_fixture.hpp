#pragma once
// The routes over a fake host, without a socket.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "fake_host.hpp"
#include "host/http/router.hpp"

namespace shoal::management {

class RoutesTest : public testing::Test {
 protected:
  using Json = nlohmann::json;

  Response call(Request request) {
    std::optional<Response> delivered;
    const Handling handling =
        routes_.handle(request, [&](std::function<Response()> make) { delivered = make(); });
    EXPECT_NE(handling.response.has_value(), delivered.has_value())
        << request.method << " " << request.target;
    timeout_ = handling.timeout;
    return handling.response ? *handling.response : delivered.value_or(Response{});
  }

  static Request request(std::string method, std::string target, std::string body = {}) {
    Request made;
    made.method = std::move(method);
    made.target = std::move(target);
    made.host = "127.0.0.1:8558";
    if (made.method == "POST") made.content_type = "application/json";
    made.body = std::move(body);
    return made;
  }

  // The body of a request to load a module, with these further members.
  static std::string load_body(const std::string& members = "") {
    return R"({"sha256": ")" + std::string(64, 'a') + "\"" + (members.empty() ? "" : ", ") + members + "}";
  }

  Response get(std::string target) { return call(request("GET", std::move(target))); }
  Response post(std::string target, std::string body) {
    return call(request("POST", std::move(target), std::move(body)));
  }

  static void expect_problem(const Response& response, unsigned status, std::string_view code) {
    EXPECT_EQ(response.status, status) << response.body;
    EXPECT_EQ(response.content_type, "application/problem+json");
    const Json document = Json::parse(response.body, nullptr, false);
    ASSERT_TRUE(document.is_object()) << response.body;
    EXPECT_EQ(document.value("type", ""), "about:blank");
    EXPECT_FALSE(document.value("title", "").empty());
    EXPECT_EQ(document.value("status", 0U), status);
    EXPECT_FALSE(document.value("detail", "").empty());
    EXPECT_FALSE(document.value("instance", "").empty());
    EXPECT_EQ(document.value("code", ""), code);
  }

  FakeHost host_;
  Router routes_{host_.routes, {8558, std::chrono::milliseconds(1'234)}};
  std::chrono::milliseconds timeout_{0};
};

}  // namespace shoal::management
