// Goal: the routes of modules pass their arguments on, and refuse bad ones. Method: a fake host.
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

TEST_F(RoutesTest, LoadsAModule) {
  host_.load_result = ModuleAnswer{ModuleAnswer::Outcome::created, {"aircraft"}};
  const Response response = post("/v1/modules", load_body(R"("path": "\u0061.so", "author": "ann")"));
  EXPECT_EQ(response.status, 201U);
  EXPECT_EQ(Json::parse(response.body)["phase"], "steady");
  EXPECT_EQ(host_.loaded_path, "a.so");
  EXPECT_EQ(host_.module_commands.back().sha256, std::string(64, 'a'));
  EXPECT_EQ(host_.module_commands.back().author, "ann");
  EXPECT_EQ(host_.module_commands.back().share, 100U);
  EXPECT_EQ(timeout_, std::chrono::milliseconds(2 * 1'234));
}

TEST_F(RoutesTest, CommandsForAModuleHaveTheirArguments) {
  host_.load_result = ModuleAnswer{ModuleAnswer::Outcome::accepted, {"aircraft"}};
  EXPECT_EQ(post("/v1/modules/aircraft/share", R"({"share": 0, "allow": ["reset"]})").status, 202U);
  const ModuleCommand share = host_.module_commands.back();
  EXPECT_EQ(share.module, "aircraft");
  EXPECT_EQ(share.share, 0U);
  EXPECT_TRUE(share.allowed.has(Loss::reset) && !share.allowed.has(Loss::one_way));
  EXPECT_EQ(post("/v1/modules/aircraft/unload", R"({"author": "ann"})").status, 202U);
  EXPECT_EQ(host_.module_commands.back().author, "ann");
  for (const char* body :
       {"{}", R"({"share": 101})", R"({"share": 1, "allow": ["all"]})", R"({"path": "a"})"})
    expect_problem(post("/v1/modules/aircraft/share", body), 400, "invalid_argument");
  expect_problem(post("/v1/modules", load_body(R"("share": 0)")), 400, "invalid_argument");
  expect_problem(get("/v1/modules/..%2Fa"), 404, "not_found");
  EXPECT_EQ(host_.module_commands.size(), 2U);
}

TEST_F(RoutesTest, LoadRefusesBadBodies) {
  for (const char* body : {"", "{}", "[]", R"({"path": "a"})", R"({"sha256": "../a"})"})
    expect_problem(post("/v1/modules", body), 400, "invalid_argument");
  for (const char* members : {R"("path": 1)", R"("path": "")", R"("x": 1)", R"("path": null)",
                              R"("path": "a\u0000b")", R"("path": "a", "path": "b")"})
    expect_problem(post("/v1/modules", load_body(members)), 400, "invalid_argument");
  EXPECT_TRUE(host_.module_commands.empty());
}

}  // namespace
}  // namespace shoal::management
