// Goal: a patch stays a patch, whatever precedes its JSON. Method: the routes against a fake host, which
// records the edits.
#include "host/api/json_patch.hpp"
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

TEST_F(RoutesTest, APatchKeepsOtherFieldsAfterAByteOrderMarkOrWhitespace) {
  for (const std::string prefix : {"", " \r\n\t", "\xEF\xBB\xBF", "\xEF\xBB\xBF\r\n"}) {
    ASSERT_EQ(post("/v1/entities/account/7/set?patch=true", prefix + R"({"a":5})").status, 200U);
    EXPECT_EQ(merge_patch(R"({"a":1,"b":2})", host_.edits.back().patch).value(), R"({"a":5,"b":2})");
  }
}

TEST_F(RoutesTest, ABatchOfEditsMayStartWithAByteOrderMark) {
  const std::string batch = R"({"edits":[{"id":"7","patch": {"a":5}}]})";
  ASSERT_EQ(post("/v1/import/account", "\xEF\xBB\xBF" + batch).status, 200U);
  EXPECT_EQ(host_.edits.back().patch, R"({"a":5})");
}

TEST_F(RoutesTest, AByteOrderMarkElsewhereInAPatchIsRefused) {
  for (const std::string prefix : {" \xEF\xBB\xBF", "\xEF\xBB\xBF\xEF\xBB\xBF"})
    EXPECT_EQ(post("/v1/entities/account/7/set?patch=true", prefix + R"({"a":5})").status, 400U);
  EXPECT_TRUE(host_.edits.empty());
}

}  // namespace
}  // namespace shoal::management
