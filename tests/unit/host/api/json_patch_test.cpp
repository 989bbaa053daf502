// Goal: merge patches follow RFC 7396, and keep every digit. Method: the kinds of cases in its appendix.

#include "host/api/json_patch.hpp"

#include <gtest/gtest.h>

#include <array>

namespace shoal::management {
namespace {

TEST(JsonPatch, Merges) {
  const std::vector<std::array<std::string_view, 3>> cases{
      {R"({"a":1,"b":2})", R"( { "a" : null , "c" : 3 } )", R"({"b":2,"c":3})"},
      {R"({"a":{"b":1,"c":2}})", R"({"a":{"b":null,"d":null}})", R"({"a":{"c":2}})"},
      {R"({"a":[{"b":1}]})", R"({"a":[null]})", R"({"a":[null]})"},
      {R"({"a":null})", R"({"b":{"c":{"d":null}}})", R"({"a":null,"b":{"c":{}}})"},
      {"[1]", R"({"\"":1})", R"({"\"":1})"},
      {R"({"a":1})", "null", "null"},
      {R"({"a":18446744073709551615})", "{}", R"({"a":18446744073709551615})"}};
  for (const auto& [target, patch, merged] : cases) EXPECT_EQ(merge_patch(target, patch).value(), merged);
  EXPECT_FALSE(merge_patch("{}", R"({"a":1,"a":2})"));
}

TEST(JsonPatch, NamesTheChangedFields) {
  const auto changes =
      json_changes(R"({"a":[1,{"b":2}],"c":[1],"d":0})", R"({"a":[1,{"b":3}],"c":[],"e":0})");
  std::string text;
  for (const JsonChange& change : changes.value())
    text += fmt::format("{}:{}>{} ", change.field, change.before, change.after);
  EXPECT_EQ(text, "a[1].b:2>3 c[0]:1> d:0> e:>0 ");
}

}  // namespace
}  // namespace shoal::management
