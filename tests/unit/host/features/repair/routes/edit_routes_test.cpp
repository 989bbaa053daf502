// Goal: an edit is what its request says, however a client spells it. Method: the routes against a fake
// host, which records the edits.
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

TEST_F(RoutesTest, ABoolParameterIsTrueOnlyIfItIsEmptyOrTrue) {
  const std::string set = "/v1/entities/account/7/set?";
  for (const std::string query : {"patch", "patch=", "patch=true", "patch=false"}) {
    ASSERT_EQ(post(set + query, "{}").status, 200U);
    EXPECT_EQ(host_.edits.back().patch.empty(), query == "patch=false") << query;
  }
  host_.edits.clear();
  for (const std::string value : {"false", "0", "1", "no", "False"})
    EXPECT_EQ(post(set + "map=m&key=1&delete=" + value, "").status, 400U) << value;
  EXPECT_NE(post(set + "dry_run=0", "{}").body.find("must be true or false"), std::string::npos);
  EXPECT_TRUE(host_.edits.empty());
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
