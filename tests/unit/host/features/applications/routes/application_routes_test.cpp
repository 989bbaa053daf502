// Goal: the routes of the application pass their arguments on, and refuse bad ones. Method: a fake host.
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

TEST_F(RoutesTest, AppliesAnApplication) {
  const Response response = post("/v1/application", R"({"document": "", "share": 5, "allow": ["remove=a"],
      "if_revision": 0, "dry_run": true, "author": "ann"})");
  EXPECT_EQ(Json::parse(response.body)["changes"][0]["keys"][0],
            Json::parse(R"({"key":"shards","from":null,"to":"8"})"));
  EXPECT_GT(timeout_, std::chrono::milliseconds(2 * 1'234));
  const ApplyApplication& applied = host_.fake_application.applied.at(0);
  EXPECT_EQ(applied.share, 5U);
  EXPECT_EQ(applied.allowed, std::vector<std::string>{"remove=a"});
  EXPECT_EQ(applied.if_revision, 0U);
  EXPECT_TRUE(applied.dry_run);
  EXPECT_EQ(applied.author, "ann");
  // A missing document must not be taken for an empty one, which removes everything.
  expect_problem(post("/v1/application", "{}"), 400, "invalid_argument");
}

TEST_F(RoutesTest, ARevisionIsOptional) {
  for (const char* body : {"{}", R"({"revision": 3})"}) post("/v1/application/rollback", body);
  EXPECT_EQ(host_.fake_application.rolled_back.at(0).revision, std::nullopt);
  EXPECT_EQ(host_.fake_application.rolled_back.at(1).revision, 3U);
  get("/v1/application?revision=3");
  EXPECT_EQ(host_.fake_application.shown, 3U);
  get("/v1/application");
  EXPECT_EQ(host_.fake_application.shown, std::nullopt);
}

TEST_F(RoutesTest, AnUploadIsRawBytesWithinItsFile) {
  const std::string hash(64, 'a');
  const std::string bytes("\0\xff\"", 3);
  const auto put = [&](const std::string& rest, const char* type = "application/octet-stream") {
    Request part = request("PUT", "/v1/application/files/" + rest, bytes);
    part.content_type = type;
    return call(part);
  };
  EXPECT_EQ(put(hash + "?size=6").body, "{\"received\":3}\n");
  expect_problem(put(hash + "?size=5&offset=3"), 400, "invalid_argument");
  expect_problem(put(hash + "?size=5&offset=18446744073709551615"), 400, "invalid_argument");
  expect_problem(put("..%2F" + hash.substr(3) + "?size=6"), 404, "not_found");
  expect_problem(put(hash + "?size=6", "application/x-www-form-urlencoded"), 415, "unsupported_media_type");
  EXPECT_EQ(host_.fake_application.files, (std::map<std::string, std::string>{{hash, bytes}}));
}

}  // namespace
}  // namespace shoal::management
