// Goal: a JSON key has the id that docs/guide/entity-ids.md describes. Method: examples.
#include "host/kafka/json_key.hpp"

#include <gtest/gtest.h>

#include <optional>

namespace shoal::kafka {
namespace {

std::optional<std::string> json_key_id(std::string_view json) {
  std::string id = "former";
  return id_of_json_key(json, id) ? std::optional(id) : std::nullopt;
}

TEST(JsonKey, ASingleValueIsTheId) {
  for (const char* key : {"17", "\"17\"", R"( { "id" : 17 } )", R"({"schema":17})",
                          R"({"schema":{"fields":[{"type":"int32"}]},"payload":{"id":17}})"})
    EXPECT_EQ(json_key_id(key), "17") << key;
  EXPECT_EQ(json_key_id(R"({"path":"a/\u00e9%"})"), "a/é%");
  EXPECT_EQ(json_key_id(R"("null")"), "null");
}

TEST(JsonKey, CompositeKeysStayDistinct) {
  EXPECT_EQ(json_key_id(R"({"shop":"acme","item":{"id":17,"used":true}})"), "acme/17/true");
  EXPECT_EQ(json_key_id(R"({"a":"x/y","b":"z"})"), "x%2Fy/z");
  EXPECT_EQ(json_key_id(R"({"a":"x%2Fy","b":"z"})"), "x%252Fy/z");
}

TEST(JsonKey, OtherKeysHaveNoId) {
  for (const char* key : {"null", "{}", R"({"a":null,"b":1})", R"({"a":1,"b":null})"})
    EXPECT_EQ(json_key_id(key), "") << key;
  for (const char* key : {"", "acme", "1 2", R"({"id":)", R"({"id":[1]})", R"("\ud800")"})
    EXPECT_EQ(json_key_id(key), std::nullopt) << key;
}

}  // namespace
}  // namespace shoal::kafka
