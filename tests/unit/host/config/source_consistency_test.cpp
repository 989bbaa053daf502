// Goal: sources that contradict themselves or each other are refused with the next step, the others are
// taken. Method: loads texts; each contradiction stands beside the nearest thing that is none.
#include "host/config/source_consistency.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "host/config/loader.hpp"

namespace shoal::config {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string source(const std::string& name, const std::string& keys) {
  const std::string topics = keys.find("topics") == std::string::npos ? "topics = [\"flights\"]\n" : "";
  return "[[sources]]\nname = \"" + name + "\"\ntype = \"aircraft\"\nmessage = \"flight\"\n" + topics + keys +
         "\n";
}

Result<Loaded> load_sources(const std::string& text) {
  LoadOptions options;
  options.host_name = "machine";
  options.working_directory = "/";
  return load_text("[kafka]\nbootstrap_servers = \"k:1\"\n" + text, options);
}

Source good(const std::string& keys) {
  const auto loaded = load_sources(source("a", keys));
  EXPECT_TRUE(loaded) << loaded.error().message;
  return loaded ? loaded.value().config.sources.at(0) : Source{};
}

std::string bad(const std::string& text) {
  const auto loaded = load_sources(text);
  EXPECT_FALSE(loaded) << text;
  return loaded ? "" : loaded.error().message;
}

TEST(SourceConsistency, OnlyDurableEntitiesOutsideAGroupCanForward) {
  const std::string key = "misplaced_records = 'forward'\n";
  const std::string durable = "[types.aircraft]\ndurability = 'state'\n";
  EXPECT_EQ(good(key + durable).misplaced_records, MisplacedRecords::forward);
  EXPECT_THAT(bad(source("a", key + "[types.aircraft]\ndurability = 'none'")),
              HasSubstr("set types.aircraft.durability"));
  EXPECT_THAT(bad(source("a", key + "assignment = 'group'") + durable), HasSubstr("one of the two keys"));
  EXPECT_THAT(bad(source("a", key + durable + "workers = 2")), HasSubstr("by their partition"));
}

TEST(SourceConsistency, MessagesAreChosenByAHeaderOrAFormat) {
  const std::string header = "message_header = 'ce_type'\n";
  const std::string messages = "messages = {'com.example.Cancelled' = 'cancel'}\n";
  EXPECT_EQ(good(header + messages).message_header, "ce_type");
  EXPECT_THAT(bad(source("a", messages)), HasSubstr("set message_header or format"));
  EXPECT_THAT(bad(source("a", header)), HasSubstr("set messages"));
}

TEST(SourceConsistency, ScatteredRecordsNeedForwarding) {
  const std::string durable = "[types.aircraft]\ndurability = 'state'\n";
  for (const std::string key : {"id = 'message'\n", "key_format = 'registry'\n", "key_format = 'json'\n"}) {
    good(key + durable);
    EXPECT_THAT(bad(source("a", key + "[types.aircraft]\ndurability = 'none'")),
                HasSubstr("set types.aircraft.durability"));
    EXPECT_THAT(bad(source("a", key + "assignment = 'group'") + durable), HasSubstr("remove assignment"));
    EXPECT_THAT(bad(source("a", key + "misplaced_records = 'refuse'") + durable), HasSubstr("\"forward\""));
    EXPECT_THAT(bad(source("a", key + "[types.aircraft]\nworkers = 2")), HasSubstr("by their partition"));
  }
  const std::string join = "key_format = 'json'\ntopics = ['a', 'b']\n";
  good(join + durable);
  EXPECT_THAT(bad(source("a", join + "misplaced_records = 'hold'\n" + durable)), HasSubstr("\"forward\""));
  good(join + "[types.aircraft]\nshards = 1");
}

TEST(SourceConsistency, IntegerKeysNeedTheirPartitionerOrForwarding) {
  const std::string keys = "key_format = 'long'\ntopics = ['a', 'b']\n";
  good(keys);
  good(keys + "[types.aircraft]\npartitioner = 'crc32-long'");
  good(keys + "[types.aircraft]\npartitioner = 'crc32'");  // it forwards
  const std::string holds = keys + "misplaced_records = 'hold'\n";
  EXPECT_THAT(bad(source("a", holds + "[types.aircraft]\npartitioner = 'crc32'")), HasSubstr("crc32-long"));
  EXPECT_THAT(bad(source("a", holds) + source("b", "")), HasSubstr("unlike another source"));
}

TEST(SourceConsistency, ATopicFeedsADurableTypeTwiceUnderAnOffsetsName) {
  const std::string first = "[types.aircraft]\ndurability = 'state'\n" + source("a", "");
  EXPECT_THAT(bad(first + source("b", "")), HasSubstr("give the new one an offsets_name"));
  EXPECT_TRUE(load_sources(first + source("b", "offsets_name = 'b'")));
  EXPECT_EQ(good("offsets_name = 'b'").group, "aircraft.b");
  EXPECT_THAT(bad(source("b", "offsets_name = 'b'\noffsets = 'none'")), HasSubstr("needs a group"));
}

TEST(SourceConsistency, EveryKindOfSourceLoads) {
  const Source committed = good("");
  EXPECT_EQ(committed.offsets, OffsetStorage::group);
  EXPECT_EQ(committed.start, Start::committed);
  EXPECT_EQ(committed.topic_refresh_interval_ms, 300'000U);
  const Source plain = good("offsets = \"none\"");
  EXPECT_EQ(plain.offsets, OffsetStorage::none);
  EXPECT_EQ(plain.start, Start::earliest);
  const Source of_module = good("offsets = \"module:own\"\nstart = \"latest\"");
  EXPECT_EQ(of_module.offsets_module, "own");
  EXPECT_EQ(of_module.start, Start::latest);
  EXPECT_EQ(good("start = \"1970-01-01T00:00:02Z\"").start_time_ms, 2'000);
  const Source manual = good("partitions = [0, 3]\nstart_offsets = [\"flights/3=7\"]");
  EXPECT_THAT(manual.partitions, ElementsAre(0, 3));
  ASSERT_EQ(manual.start_offsets.size(), 1U);
  EXPECT_EQ(manual.start_offsets[0].offset, 7);
  EXPECT_THAT(good("topics = [\"^flights-\", \"more\"]\ndead_letter_topic = \"\"").topics,
              ElementsAre("^flights-", "more"));
}

TEST(SourceConsistency, ASourceJoinsItsGroupOnlyWithSettingsThatAllowIt) {
  const std::string joins = "assignment = \"group\"\n";
  const std::string sticky = "assignor = \"cooperative-sticky\"\n";
  const Source member = good(joins + sticky + "instance_id = \"a-1\"\nlistener = \"module:own\"");
  EXPECT_TRUE(member.joins_group() && member.is_cooperative());
  EXPECT_EQ(member.instance_id + " " + member.notified_module(), "a-1 own");
  EXPECT_EQ(good(joins + "offsets = \"module:store\"\ntopics = [\"a\", \"b\"]").notified_module(), "store");
  const std::string durable = "[journal]\ndirectory = \"/j\"\n[types.aircraft]\ndurability = \"state\"\n";
  const std::string cluster = "[cluster]\nbind = \"127.0.0.1:7000\"\n";
  EXPECT_TRUE(load_sources(source("a", joins + durable + cluster)));
  const std::string other = "topics = [\"other\"]\n";
  const std::string with_plain_source = joins + other + source("b", "group = \"own\"\n");
  EXPECT_TRUE(load_sources(source("a", with_plain_source + "[types.aircraft]\nsource_order = \"arrival\"")));
  const std::pair<std::string, const char*> refused[] = {
      {sticky, "has an assignor, but does not join"},
      {"instance_id = \"a\"", "has an instance_id, but does not join"},
      {"listener = \"module:own\"", "has a listener, but does not join"},
      {joins + "listener = \"own\"", "module:ID or empty"},
      {joins + "instance_id = \"a b\"", "letters, digits"},
      {joins + sticky + "topics = [\"a\", \"b\"]", "several topics with the assignor"},
      {joins + sticky + "topics = [\"^a\"]\ndead_letter_topic = \"\"", "several topics with the assignor"},
      {joins + "offsets = \"none\"", "resumes at stored offsets"},
      {joins + "partitions = [0]", "the group chooses its partitions"},
      {joins + "start_offsets = [\"flights/0=1\"]", "seek in a listener"},
      {joins + "offsets = \"module:a\"\nlistener = \"module:b\"", "therefore is its listener"},
      {joins + durable, "only within a cluster"},
      {joins + durable + "replicated = true\n" + cluster, "needs all partitions"},
      {joins + other + source("b", joins), "can follow only one assignment"},
      {joins + other + source("b", ""), "source 'b' could not commit"},
      {with_plain_source, "cannot be joined with source 'b' in timestamp order"},
  };
  for (const auto& [keys, why] : refused) EXPECT_THAT(bad(source("a", keys)), HasSubstr(why));
}

TEST(SourceConsistency, ValuesAreReadStrictly) {
  EXPECT_THAT(bad(source("a", "offsets = \"mine\"")), HasSubstr("group, none or module:"));
  EXPECT_THAT(bad(source("a", "start = \"soon\"")), HasSubstr("committed, earliest, latest or a time"));
  EXPECT_THAT(bad(source("a", "start_offsets = [\"flights=1\"]")), HasSubstr("flights/0=1200"));
  EXPECT_THAT(bad(source("a", "partitions = [\"0\"]")), HasSubstr("an integer"));
  EXPECT_THAT(bad(source("a", "partitions = 3")), HasSubstr("a list of integers"));
  EXPECT_THAT(bad(source("a", "partitions = [65536]")), HasSubstr("0 to 65535"));
  EXPECT_THAT(bad(source("a", "topics = [\"^(\"]\ndead_letter_topic = \"\"")),
              HasSubstr("regular expression"));
}

TEST(SourceConsistency, NothingIsCommittedThatNobodyKeeps) {
  const std::string none = bad(source("a", "offsets = \"none\"\nstart = \"committed\""));
  EXPECT_THAT(none, HasSubstr("no committed offsets to start from: set start to \"earliest\""));
  const std::string module = bad(source("a", "offsets = \"module:own\"\nstart = \"committed\""));
  EXPECT_THAT(module, HasSubstr("no committed offsets to start from: set start to \"earliest\""));
}

TEST(SourceConsistency, StartOffsetsAreOfWhatIsRead) {
  EXPECT_THAT(bad(source("a", "start_offsets = [\"other/0=1\"]")), HasSubstr("add it to its topics"));
  EXPECT_THAT(bad(source("a", "partitions = [1]\nstart_offsets = [\"flights/0=1\"]")),
              HasSubstr("add it to its partitions"));
  EXPECT_THAT(bad(source("a", "start_offsets = [\"flights/0=1\", \"flights/0=2\"]")),
              HasSubstr("two start_offsets for flights/0"));
  EXPECT_THAT(bad(source("a", "offsets = \"module:own\"\nstart_offsets = [\"flights/0=1\"]")),
              HasSubstr("remove one of the two"));
  good("topics = [\"^fl\"]\ndead_letter_topic = \"\"\nstart_offsets = [\"flights/0=1\"]");
}

TEST(SourceConsistency, PartitionsAreNamedOnce) {
  EXPECT_THAT(bad(source("a", "partitions = [1, 1]")), HasSubstr("lists a partition twice"));
}

TEST(SourceConsistency, TopicsOfAPatternHaveOneDeadLetterTopic) {
  EXPECT_THAT(bad(source("a", "topics = [\"^fl\"]")), HasSubstr("set one dead_letter_topic"));
  good("topics = [\"^fl\"]\ndead_letter_topic = \"letters\"");
}

// Its log would take one's records for the other's.
TEST(SourceConsistency, ADurableTypeHasOneSourceForAPartition) {
  const std::string others = source("a", "") + source("b", "group = \"other\"");
  const std::string type = "[types.aircraft]\ndurability = ";
  EXPECT_THAT(bad(others + type + "\"state\""), HasSubstr("into type 'aircraft', as source 'a' does"));
  EXPECT_TRUE(load_sources(others + type + "\"none\""));
  EXPECT_TRUE(
      load_sources(source("a", "partitions = [0]") + source("b", "partitions = [1]") + type + "\"events\""));
}

TEST(SourceConsistency, AGroupHasOneSourceForAPartition) {
  const std::string pattern = "dead_letter_topic = \"\"\ntopics = ";
  EXPECT_THAT(bad(source("a", "") + source("b", "")), HasSubstr("as source 'a' does: give it its own group"));
  EXPECT_THAT(bad(source("a", "") + source("b", pattern + "[\"^fl\"]")), HasSubstr("reads topic '^fl'"));
  EXPECT_THAT(bad(source("a", pattern + "[\"^fl\"]") + source("b", "")), HasSubstr("reads topic 'flights'"));
  EXPECT_THAT(bad(source("a", pattern + "[\"^fl\"]") + source("b", pattern + "[\"^fl\"]")),
              HasSubstr("reads topic '^fl'"));
  EXPECT_THAT(bad(source("a", "partitions = [0, 1]") + source("b", "partitions = [1]")),
              HasSubstr("reads topic 'flights'"));
  for (const std::string& other :
       {std::string("partitions = [1, 2]"), std::string("partitions = [1]\ngroup = \"other\"")}) {
    EXPECT_TRUE(load_sources(source("a", "partitions = [0]") + source("b", other))) << other;
  }
  EXPECT_TRUE(load_sources(source("a", "") + source("b", "offsets = \"none\"")));
  EXPECT_TRUE(load_sources(source("a", "") + source("b", pattern + "[\"^other\"]")));
}

}  // namespace
}  // namespace shoal::config
