// Goal: every key can be explained, however a user names it, and a wrong one is told from the right one.
// Method: all keys of the table, one of each kind word for word, and keys that are none.
#include "host/config/explain.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/quantity.hpp"
#include "host/config/schema.hpp"

namespace shoal::config {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string explained_text(std::string_view key) {
  const auto explained = explain(key);
  return explained ? explained.value() : explained.error().message;
}

TEST(Explain, SaysOfEveryKeyWhatTheTableSays) {
  const auto patterns = key_patterns();
  ASSERT_EQ(patterns.size(), keys().size());
  for (std::size_t i = 0; i < patterns.size(); ++i) {
    const Key& key = keys()[i];
    const std::string text = explained_text(patterns[i]);
    EXPECT_THAT(text, StartsWith(patterns[i] + ": " + std::string{key.doc} + "\n"));
    EXPECT_EQ(text.find("takes: \n"), std::string::npos) << text;
    for (const std::string_view choice : key.choices)
      EXPECT_THAT(text, HasSubstr("\"" + std::string{choice} + "\""));
    const bool has_range = key.kind == Kind::integer;
    EXPECT_THAT(text, HasSubstr(has_range ? range_of(key) : ""));
    const bool has_literal = key.default_rule == Default::literal;
    EXPECT_THAT(text, HasSubstr("default: " + (has_literal ? std::string{key.literal} + "\n" : "")));
    EXPECT_EQ(text.find("reloaded on SIGHUP") != std::string::npos, is_reloadable(key)) << text;
    EXPECT_EQ(text.find("requires a restart") != std::string::npos,
              !is_reloadable(key) && !is_application(key))
        << text;
  }
}

TEST(Explain, SaysWhatAChangeCosts) {
  EXPECT_THAT(explained_text("types.a.passivate_after"), HasSubstr("  a change reopens the type\n"));
  EXPECT_THAT(explained_text("types.a.config.fee"), HasSubstr("a new generation of the module"));
  EXPECT_THAT(explained_text("sinks.0.topic"), HasSubstr("takes effect without a pause"));
  EXPECT_THAT(explained_text("values.db"), HasSubstr("SHOAL_VALUES__NAME\n  reloaded on SIGHUP\n"));
}

TEST(Explain, SaysItInWords) {
  EXPECT_EQ(explained_text("node.lanes"),
            "node.lanes: The number of worker threads that run entities.\n"
            "  value: an integer, 1 to 1024 threads\n"
            "  default: the number of hardware threads\n"
            "  environment: SHOAL_NODE__LANES\n"
            "  a change requires a restart\n");
  EXPECT_EQ(explained_text("log.format"),
            "log.format: The log format: plain text, or one JSON object per line.\n"
            "  value: one of \"text\", \"json\"\n"
            "  default: \"text\"\n"
            "  environment: SHOAL_LOG__FORMAT\n"
            "  reloaded on SIGHUP\n");
  EXPECT_THAT(explained_text("types.NAME.shards"), HasSubstr("environment: SHOAL_TYPES__NAME__SHARDS\n"));
  EXPECT_THAT(explained_text("sources[].topics"), HasSubstr("environment: SHOAL_SOURCES__0__TOPICS\n"));
  EXPECT_THAT(explained_text("sources[].type"), HasSubstr("default: none, the key is required\n"));
  EXPECT_THAT(explained_text("sources[].partitions"), HasSubstr("a list of integers, each 0 to "));
}

TEST(Explain, TakesAKeyAsUsersNameIt) {
  for (const char* key : {"types.NAME.shards", "types.aircraft.shards", "types.shards"})
    EXPECT_EQ(explained_text(key), explained_text("types.NAME.shards")) << key;
  for (const char* key : {"sources[].topics", "sources[0].topics", "sources.12.topics", "sources.topics"})
    EXPECT_EQ(explained_text(key), explained_text("sources[].topics")) << key;
  for (const char* key : {"kafka.client", "kafka.client.sasl.password"})
    EXPECT_THAT(explained_text(key), StartsWith("kafka.client: ")) << key;
  EXPECT_THAT(explained_text("types.aircraft.config.limit"), StartsWith("types.NAME.config: "));
}

TEST(Explain, NamesTheKeyThatWasMeant) {
  EXPECT_EQ(explained_text("node.lane"), "unknown key 'node.lane': did you mean 'node.lanes'?");
  EXPECT_EQ(explained_text("types.aircraft.shard"),
            "unknown key 'types.aircraft.shard': did you mean 'types.NAME.shards'?");
  EXPECT_EQ(explained_text("sources.3.topic"),
            "unknown key 'sources.3.topic': did you mean 'sources[].topics'?");
  for (const char* key : {"", ".", "node", "node.", "sources", "sources[", "types.", "types..", "no.such",
                          "node.lanes.more", "0.0", "kafka.clients.x"}) {
    EXPECT_FALSE(explain(key)) << key;
    EXPECT_THAT(explained_text(key), StartsWith("unknown key '" + std::string{key} + "': ")) << key;
  }
}

}  // namespace
}  // namespace shoal::config
