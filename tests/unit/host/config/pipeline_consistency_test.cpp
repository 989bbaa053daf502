// Goal: each misuse of the keys of event time is refused, with the key to change, and a pipeline has exactly
// the connected types. Method: small configurations.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/config/loader.hpp"
#include "host/config/pipelines.hpp"

namespace shoal::config {
namespace {

const std::string time_keys = "time = 'message'\nlateness = '2m'\nidle_after = 'never'\n";

std::string fed_by(const std::string& name, const std::string& type, const std::string& keys = time_keys) {
  return "[[sources]]\nname = '" + name + "'\ntopics = ['" + name + "']\nmessage = 'm'\ntype = '" + type +
         "'\n" + keys;
}

std::string stage(const std::string& name, const std::string& upstream = "") {
  return "[types." + name + "]\ndurability = 'state'\nupstream = [" + upstream + "]\n";
}

Result<Loaded> load_with_stage(const std::string& text) {
  LoadOptions options;
  options.working_directory = "/etc";
  options.host_name = "machine";
  return load_text("kafka.bootstrap_servers = 'k:1'\n" + stage("a") + text, options);
}

TEST(PipelineConsistency, TimesFromMessagesOrderEachTopicApartUnlessAnOrderIsGiven) {
  const auto order = [](const std::string& text) {
    const EntityType type = load_with_stage(text).value().config.types[0];
    return type.source_order + (type.orders_topics_apart ? " within each topic" : "");
  };
  EXPECT_EQ(order(fed_by("s", "a")), "timestamp within each topic");
  EXPECT_EQ(order("source_order = 'arrival'\n" + fed_by("s", "a")), "arrival");
  EXPECT_EQ(order("source_order = 'timestamp'\n" + fed_by("s", "a")), "timestamp");
  EXPECT_EQ(order(fed_by("s", "a", "time = 'timestamp'\nlateness = '0s'\nidle_after = '1m'")), "timestamp");
}

TEST(PipelineConsistency, EventTimeImpliesALog) {
  const auto loaded = load_with_stage(fed_by("s", "b") + "[types.c]\nupstream = ['b']");
  ASSERT_TRUE(loaded) << loaded.error().message;
  for (const EntityType& type : loaded.value().config.types) EXPECT_EQ(type.durability, Durability::state);
  EXPECT_EQ(loaded.value().document.find(Document::Kind::type, "b"), nullptr) << "its module may have events";
}

TEST(PipelineConsistency, NamesTheKeyToChange) {
  const std::string timed = fed_by("s", "a");
  const std::pair<std::string, const char*> cases[] = {
      {fed_by("s", "a", "time = 'timestamp'\nidle_after = '1m'"), "no `lateness`"},
      {fed_by("s", "a", "time = 'timestamp'\nlateness = '0s'"), "no `idle_after`"},
      {fed_by("s", "a", "lateness = '0s'"), "`lateness`, but no `time`"},
      {fed_by("s", "a", "idle_after = 'never'"), "`idle_after`, but no `time`"},
      {fed_by("s", "a", "late_records = 'run'"), "`late_records`, but no `time`"},
      {fed_by("s", "a", "lateness = '-1s'"), "must be a duration"},
      {fed_by("s", "a", "idle_after = '0s'"), "from \"1s\""},
      {timed + "assignment = 'group'", "remove assignment"},
      {fed_by("s", "b") + "[types.b]\ndurability = 'none'", "types.b.durability"},
      {timed + "[types.b]\ndurability = 'none'\nupstream = ['a']", "types.b.durability"},
      {timed + fed_by("t", "a", ""), "'t' has no `time`"},
      {timed + stage("b", "'a'") + fed_by("t", "b", ""), "'t' has no `time`"},
      {stage("b", "'x'"), "types.b.upstream names x, which is unknown"},
      {stage("b", "'a'"), "types.b.upstream names a, which does not run on event time"},
      {timed + stage("b", "'a', 'a'"), "lists a twice"},
      {"renamed_from = 'x'\n" + timed + stage("b", "'x'"), "write a"},
      {stage("b", "'b'"), "cycle b -> b"},
      {timed + stage("b", "'a', 'd'") + stage("c", "'b'") + stage("d", "'c'"), "cycle b -> c -> d -> b"},
      {"replicated = true\n" + timed + stage("b", "'a'") + "reads = ['a']", "types.b.reads"},
  };
  for (const auto& [text, words] : cases) {
    const auto loaded = load_with_stage(text);
    ASSERT_FALSE(loaded) << text;
    EXPECT_EQ(loaded.error().code, ErrorCode::bad_config);
    EXPECT_THAT(loaded.error().message, testing::HasSubstr(words));
  }
}

TEST(PipelineConsistency, APipelineExtendsInBothDirections) {
  const auto loaded = load_with_stage(fed_by("s", "a") + stage("b") + fed_by("t", "b") + stage("c", "'b'") +
                                      stage("d", "'a', 'b', 'c'") + "workers = 2\n" + stage("e") +
                                      fed_by("u", "e") + stage("f"));
  ASSERT_TRUE(loaded) << loaded.error().message;
  const Config& config = loaded.value().config;
  EXPECT_EQ(config.sources[0].time, (SourceTime{RecordTime::message, 120'000}));
  EXPECT_THAT(pipeline_of(config, "a").types, testing::ElementsAre("a", "b", "c", "d"));
  EXPECT_THAT(pipeline_of(config, "c").sources, testing::ElementsAre("s", "t"));
  EXPECT_THAT(pipeline_of(config, "e").types, testing::ElementsAre("e"));
  EXPECT_THAT(pipeline_of(config, "f").types, testing::IsEmpty());
}

}  // namespace
}  // namespace shoal::config
