// Goal: no JSON text from outside is built before it is bounded, and members keep their text. Method:
// examples.
#include "host/api/json_text.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::management {
namespace {

std::string nested(std::size_t depth) { return std::string(depth, '[') + std::string(depth, ']'); }

TEST(JsonText, AcceptsOneValue) {
  for (const char* text : {"null", " 1.5e3 ", "\"[{\\\"\"", "{\"a\":[1,2,{}]}", "[]"}) {
    EXPECT_TRUE(check_json(text).has_value()) << text;
  }
}

TEST(JsonText, RefusesWhatIsNoJson) {
  for (const char* text :
       {"", "{", "{}{}", "nul", "{\"a\":}", "{'a':1}", "[1,]", "\"\xff\"", "1e999", "\"\n\"", "\\"}) {
    const auto result = check_json(text);
    ASSERT_FALSE(result.has_value()) << text;
    EXPECT_EQ(result.error().code, ErrorCode::invalid_argument);
  }
}

TEST(JsonText, NamesThePositionOfAnError) {
  EXPECT_EQ(check_json(R"({"a" 1})").error().message, "the text is not JSON: expected ':' (at byte 5 of 7)");
  EXPECT_EQ(check_json("[1, [[]]]", 2).error().message,
            "the JSON is nested deeper than 2 levels (at byte 5 of 9)");
}

TEST(JsonText, ReadsAnOrderedDocumentAsTheLibraryDoes) {
  for (const char* text : {R"( {"z": [1, -2.5, {}, [], null], "\u00e9": {"b": "\n", "a": true}} )",
                           R"({"b":1,"a":2,"b":3})", "7"})
    EXPECT_EQ(read_ordered_json(text, 3).value().dump(), nlohmann::ordered_json::parse(text).dump());
  EXPECT_FALSE(read_ordered_json(nested(4), 3));
  EXPECT_FALSE(read_ordered_json("{", 3));
  std::string wide = R"({"first":0)";
  for (int number = 100'000; number > 0; --number) wide += ",\"" + std::to_string(number) + "\":0";
  wide += '}';
  EXPECT_TRUE(read_ordered_json(wide, 1).value().dump() == wide);
}

TEST(JsonText, RefusesWhatNlohmannWouldThrowOn) {
  for (const char* text : {"[1e999]", R"({"a":["\ud800"]})", R"([{"\udc00":1}])"})
    EXPECT_FALSE(check_json(text).has_value()) << text;
}

TEST(JsonText, RefusesAByteOrderMarkUnlessItWasRemoved) {
  const std::string text = "\xEF\xBB\xBF{}";
  EXPECT_FALSE(check_json(text).has_value());
  EXPECT_EQ(shoal::detail::without_byte_order_mark(text), "{}");
  EXPECT_EQ(shoal::detail::without_byte_order_mark("{}"), "{}");
}

TEST(JsonText, RefusesANulAndWhatFollowsIt) {
  EXPECT_FALSE(check_json(std::string("{}\0", 3)).has_value());
  EXPECT_FALSE(check_json(std::string("{}\0x", 4)).has_value());
}

TEST(JsonText, BoundsTheDepth) {
  EXPECT_TRUE(check_json(nested(json_depth_max)).has_value());
  EXPECT_FALSE(check_json(nested(json_depth_max + 1)).has_value());
  EXPECT_FALSE(check_json(std::string(1'000'000, '[')).has_value());
  EXPECT_TRUE(check_json("\"" + std::string(1'000, '[') + "\"").has_value())
      << "brackets in a string are text";
}

TEST(JsonText, SplitsValuesOfAnyDepth) {
  const std::string deep = nested(100'000);
  const std::string text = "[ " + deep + " , 1]";
  ASSERT_TRUE(check_json(text, SIZE_MAX).has_value());
  EXPECT_TRUE(split_array(text) == (std::vector<std::string_view>{deep, "1"}));
}

TEST(JsonText, MembersKeepTheirText) {
  const std::string text =
      " {\"a\" : 12345678901234567890.10 , \"b\\u0062\":{\"x\":[1, \"}\\\"\"]}, \"\":null,\"c\":\"]\" } ";
  const auto members = json_members(text);
  ASSERT_TRUE(members.has_value());
  ASSERT_EQ(members.value().size(), 4U);
  EXPECT_EQ(members.value()[0].name, "a");
  EXPECT_EQ(members.value()[0].value, "12345678901234567890.10");
  EXPECT_EQ(members.value()[1].name, "bb");
  EXPECT_EQ(members.value()[1].value, "{\"x\":[1, \"}\\\"\"]}");
  EXPECT_EQ(members.value()[2].name, "");
  EXPECT_EQ(members.value()[2].value, "null");
  EXPECT_EQ(members.value()[3].value, "\"]\"");
}

TEST(JsonText, MembersOfAnEmptyObject) {
  for (const char* text : {"{}", " { } "}) {
    const auto members = json_members(text);
    ASSERT_TRUE(members.has_value()) << text;
    EXPECT_TRUE(members.value().empty());
  }
}

TEST(JsonText, MembersRefuseOtherValuesAndTwins) {
  for (const char* text :
       {"[]", "1", "\"{}\"", "{\"a\":1,\"a\":2}", "{\"a\":1,\"\\u0061\":2}", "", "\xef\xbb\xbf{}"}) {
    const auto members = json_members(text);
    ASSERT_FALSE(members.has_value()) << text;
    EXPECT_EQ(members.error().code, ErrorCode::invalid_argument);
  }
}

}  // namespace
}  // namespace shoal::management
