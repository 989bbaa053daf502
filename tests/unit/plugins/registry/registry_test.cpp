// The parts of the format `registry` that need no registry, each called directly.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>

#include "plugins/registry/json_schema.hpp"
#include "plugins/registry/rate_limit.hpp"
#include "plugins/registry/schema_cache.hpp"
#include "shoal/json.hpp"
#include "tests/waiting.hpp"

namespace shoal::registry {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// Returns the JSON text, or the error.
std::string emitted(std::string_view schema, std::string_view value, shoal_codec codec = SHOAL_CODEC_JSON) {
  Workspace workspace;
  Buffer out;
  try {
    compile_json_schema(schema)->encode({value, codec}, workspace, out);
  } catch (const EncodeError& error) {
    return error.what();
  }
  return std::string(out.view());
}

TEST(RegistryJson, ChecksTheStructureOfAnEmit) {
  constexpr std::string_view schema = R"({"required": ["n"], "additionalProperties": false, "properties": {
      "n": {"type": "integer"}, "note": {"type": "string"}, "legs": {"items": {"$ref": "#"}},
      "phase": {"oneOf": [{"type": "null"}, {"$ref": "#/$defs/phase"}]}},
      "$defs": {"phase": {"enum": ["up"]}}})";
  EXPECT_EQ(emitted(schema, R"({"note":null,"n":1.0,"phase":null,"x":null,"legs":[{"n":2,"phase":"up"}]})"),
            R"({"n":1,"phase":null,"legs":[{"n":2,"phase":"up"}]})");
  for (const char* value : {"{}", R"({"n":null})", R"({"n":1.5})", R"({"n":"1"})"})
    EXPECT_THAT(emitted(schema, value), StartsWith("field 'n': "));
  EXPECT_THAT(emitted(schema, R"({"n":1,"x":1})"), StartsWith("field 'x': "));
  EXPECT_THAT(emitted(schema, R"({"n":1,"legs":[{"n":1,"phase":"x"}]})"),
              StartsWith("field 'legs[0].phase'"));
}

TEST(RegistryJson, AcceptsWhatItCannotCheck) {
  for (const char* schema : {"true", R"({"$ref":"other.json"})", R"({"anyOf":[{"$ref":"#"},{"$ref":"#"}]})",
                             R"({"patternProperties":{"a":{}},"additionalProperties":false})",
                             R"({"properties":{"a":{"prefixItems":[{}],"items":false}}})"})
    EXPECT_EQ(emitted(schema, R"({"a":[1]})"), R"({"a":[1]})") << schema;
}

TEST(RegistryJson, ConvertsToAndFromMessagePack) {
  constexpr std::string_view value = R"({"a":[-1,18446744073709551615,0.5,true,null,"\n"],"b":{}})";
  Workspace workspace;
  Buffer out;
  const auto schema = compile_json_schema(R"({"title":"Leg"})");
  EXPECT_EQ(schema->decode({value, SHOAL_CODEC_MSGPACK}, workspace, out), "Leg");
  EXPECT_EQ(emitted("{}", out.view(), SHOAL_CODEC_MSGPACK), value);
  EXPECT_THAT(emitted("{}", "\x81\xA1z\xA1\xFF", SHOAL_CODEC_MSGPACK), StartsWith("field 'z': "));
  EXPECT_THAT(emitted("{}", "\x81\xA1z\xCA\xFF\xFF\xFF\xFF", SHOAL_CODEC_MSGPACK), StartsWith("field 'z': "));
}

// The keys' digits are longer than the whole input.
TEST(RegistryJson, ConvertsIntegerKeysOfMessagePack) {
  std::string packed = "\x8F";
  std::string expected;
  for (int key = -32; key < -17; ++key) {
    packed += {static_cast<char>(key), '\x01'};
    expected += (expected.empty() ? "{\"" : ",\"") + std::to_string(key) + "\":1";
  }
  EXPECT_EQ(emitted("{}", packed, SHOAL_CODEC_MSGPACK), expected + "}");
}

TEST(RegistrySettings, AnErrorNamesTheKey) {
  for (const auto& [text, key] : std::map<std::string, std::string>{
           {"{}", "url"},
           {R"({"url":"http://a,b:8081"})", "url"},
           {R"({"url":"http://me:hidden@a"})", "url"},
           {R"({"url":"http://a","password":"hidden"})", "username"},
           {R"({"url":"http://a","username":"me","password":"hidden","token":"hidden"})", "username"},
           {R"({"url":"http://a","token":"hidden\nHost: b"})", "token"},
           {R"({"url":"http://a","headers":{"a":"hidden\n"}})", "headers"},
           {R"({"url":"http://a","token_path":"/"})", "token_path"},
           {R"({"url":"http://a","timeout":"0s"})", "timeout"}}) {
    const auto settings = shoal::decode<Settings>(json, text);
    EXPECT_THAT([&] { settings.validate(); }, testing::ThrowsMessage<ConfigError>(AllOf(
                                                  HasSubstr("'" + key + "'"), Not(HasSubstr("hidden")))));
  }
}

TEST(RegistryRateLimit, AllowsABurstAndThenTwentyASecond) {
  RateLimit limit;
  for (const int hour : {1, 2}) {
    const RateLimit::Time now{std::chrono::hours(hour)};
    for (int i = 1; i <= 100; ++i)
      EXPECT_EQ(limit.reserve(now), now + std::chrono::milliseconds(50 * std::max(0, i - 50)));
  }
}

TEST(RegistryCache, AFullCacheEvictsTheLeastRecentlyUsedSchema) {
  std::atomic<int> fetches = 0;
  SchemaCache cache(
      [&](SchemaKey key) {
        ++fetches;
        RegisteredSchema schema({"\"int\""}, {});
        schema.text_bytes = (key.id().text() == "9" ? 100 : 12) << 20;
        return schema;
      },
      UnknownSchemas::wait);
  const auto fetches_after = [&](std::initializer_list<std::uint32_t> ids) {
    for (const std::uint32_t id : ids) {
      EXPECT_TRUE(comes_true([&] {
        try {
          return cache.get({encode_schema_id(id)}).compiled != nullptr;
        } catch (const Retry&) {
          return false;
        }
      }));
    }
    return fetches.load();
  };
  EXPECT_EQ(fetches_after({1, 2, 1, 3, 1}), 3);
  EXPECT_EQ(fetches_after({2}), 4);
  EXPECT_EQ(fetches_after({9, 9}), 5);
}

}  // namespace
}  // namespace shoal::registry
