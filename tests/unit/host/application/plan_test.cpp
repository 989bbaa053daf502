// Goal: a plan names the cost and the consents of each change, and refuses what would abandon durable state.
// Method: pairs of documents, in a cluster where module m runs type a with 8 shards.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "documents.hpp"
#include "host/application/changes.hpp"

namespace shoal::application {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using tests::document_of;
using tests::module_table;
using tests::sink_table;
using tests::source_table;

const std::string with_module = module_table("m");
const std::string plain_type = with_module + "[types.a]\n";
const std::string durable_type = plain_type + "durability = 'state'\n";
const std::string source_of_a = source_table("in", "a");

class PlanTest : public testing::Test {
 protected:
  Plan plan(const std::string& from, const std::string& to) const {
    const auto made = plan_of(document_of(from), document_of(to), running_);
    EXPECT_TRUE(made) << made.error().message;
    return made ? made.value() : Plan{};
  }

  std::string refusal(const std::string& from, const std::string& to) const {
    const auto made = plan_of(document_of(from), document_of(to), running_);
    EXPECT_TRUE(made || made.error().code == ErrorCode::refused);
    return made ? "" : made.error().message;
  }

  std::set<std::string> consents(const std::string& from, const std::string& to) const {
    std::set<std::string> all;
    for (const auto& change : plan(from, to).changes) {
      EXPECT_EQ(change.consents.size(), change.losses.size());
      all.insert(change.consents.begin(), change.consents.end());
    }
    return all;
  }

  RunningTypes running_{{"a", {"m", 8, "murmur2", 750'000}}};
};

TEST_F(PlanTest, AdditionsAndLiveKeysPauseNothing) {
  const Plan made =
      plan(durable_type + sink_table("out", "t"),
           durable_type + "standbys = 1\nrole = 'r'\nmodule = 'm'\nactive_entities_max = 5\n" +
               "strategy_config.threshold = 2\n" + source_of_a + module_table("n") + sink_table("out", "u"));
  EXPECT_EQ(made.changes.size(), 4U);
  for (const auto& change : made.changes) {
    EXPECT_EQ(change.effect, "no pause") << change.name;
    EXPECT_THAT(change.consents, IsEmpty()) << change.name;
  }
  EXPECT_THAT(made.reopened_types, IsEmpty());
  EXPECT_THAT(made.replaced_modules, IsEmpty());
}

TEST_F(PlanTest, NewInputBehindAWatermarkNeedsConsent) {
  const std::string keys = "time = 'timestamp'\nlateness = '1s'\nidle_after = 'never'\n";
  const std::string other = "[types.b]\ndurability = 'state'\n";
  const std::string timed = durable_type + source_of_a + keys;
  EXPECT_THAT(consents(durable_type + source_of_a, timed), IsEmpty());
  EXPECT_THAT(consents(timed, timed + "late_records = 'run'"), IsEmpty());
  EXPECT_THAT(plan(timed, timed + other + "upstream = ['a']").reopened_types, ElementsAre("b"));

  const std::string two_sources = timed + source_table("more", "a") + keys;
  EXPECT_THAT(plan(timed, two_sources).reopened_types, ElementsAre("a"));
  EXPECT_THAT(consents(timed, two_sources), ElementsAre("dead-letters"));

  const std::string sender = other + source_table("more", "b") + keys;
  const std::string connected = durable_type + "upstream = ['b']\n" + source_of_a + keys + sender;
  EXPECT_THAT(consents(timed + sender, connected), ElementsAre("dead-letters"));
  EXPECT_THAT(consents(connected, timed + sender), ElementsAre("dead-letters"));
}

TEST_F(PlanTest, OtherIdsForDurableEntitiesNeedConsent) {
  const std::string keys = "key_format = 'uuid'\n";
  EXPECT_THAT(consents(durable_type + source_of_a, durable_type + source_of_a + keys),
              ElementsAre("stored-data"));
  EXPECT_THAT(consents(durable_type, durable_type + source_of_a + keys), IsEmpty());
  EXPECT_THAT(consents(plain_type + source_of_a, plain_type + source_of_a + keys),
              testing::Not(testing::Contains("stored-data")));
}

TEST_F(PlanTest, FilesAndSettingsNeedANewGeneration) {
  for (const std::string& to : {with_module + "config.fee = 2\n", plain_type + "config.fee = 2\n",
                                with_module + "sha256 = '" + std::string(64, 'a') + "'\n"}) {
    EXPECT_THAT(plan(plain_type, to).replaced_modules, ElementsAre("m")) << to;
    EXPECT_THAT(plan(plain_type, to).reopened_types, IsEmpty()) << to;
  }
  EXPECT_THAT(plan(plain_type, with_module + "role = 'r'\n").replaced_modules, IsEmpty());
}

TEST_F(PlanTest, OnlyThePathOfAnUploadedModuleIsALabel) {
  config::Document from = document_of(with_module);
  const auto replaced_by_path = [&] {
    config::Document to = from;
    to.elements.at(0).keys["path"] = "\"other\"";
    return plan_of(from, to, running_).value().replaced_modules;
  };
  EXPECT_THAT(replaced_by_path(), ElementsAre("m"));
  from.elements.at(0).keys["sha256"] = "\"1\"";
  EXPECT_THAT(replaced_by_path(), IsEmpty());
}

TEST_F(PlanTest, AnyOtherKeyReopensTheType) {
  const std::string events = plain_type + "durability = 'events'\n";
  const Plan made = plan(durable_type, events);
  EXPECT_THAT(made.reopened_types, ElementsAre("a"));
  EXPECT_EQ(made.changes.at(0).effect, "reopens 8 shards, about 2 s");
  EXPECT_EQ(made.changes.at(0).pause_ms, 2'000U);
  EXPECT_THAT(consents(durable_type, events), IsEmpty());
  running_["a"].entities_max = 3'000'000;
  EXPECT_THAT(consents(events, durable_type), ElementsAre("pause"));
  running_.clear();
  EXPECT_THAT(plan(plain_type, events).reopened_types, ElementsAre("a"));
  EXPECT_THAT(consents(plain_type, events), IsEmpty());
}

TEST_F(PlanTest, ATypeThatIsNotDurableLosesItsState) {
  EXPECT_THAT(consents(plain_type, durable_type), ElementsAre("reset"));
  EXPECT_THAT(consents(plain_type + "shards = 8\n", plain_type), ElementsAre("reset"));
  EXPECT_EQ(plan(plain_type + "shards = 8\n", plain_type).changes.at(0).action, "change");
  EXPECT_THAT(consents(plain_type + "shards = 8\n", plain_type + source_of_a), ElementsAre("reset"));
}

TEST_F(PlanTest, AChangedOrRemovedSourceReopensItsTypes) {
  EXPECT_EQ(plan(durable_type + source_of_a, durable_type + source_of_a + "start = 'latest'\n")
                .changes.at(0)
                .effect,
            "reopens 8 shards of type a, about 2 s");
  EXPECT_THAT(plan(plain_type + source_of_a, plain_type + source_table("in", "b")).reopened_types,
              ElementsAre("a", "b"));
  EXPECT_THAT(consents(plain_type + source_of_a, plain_type), ElementsAre("remove=in", "reset"));
}

TEST_F(PlanTest, SpellingOutTheShardFunctionChangesNothing) {
  for (const std::string& type : {plain_type, durable_type}) {
    const std::string spelt = type + "shards = 8\npartitioner = 'murmur2'\n" + source_of_a;
    EXPECT_THAT(plan(type + source_of_a, spelt).reopened_types, IsEmpty());
    EXPECT_THAT(plan(spelt, type + source_of_a).reopened_types, IsEmpty());
  }
}

TEST_F(PlanTest, ADurableTypeKeepsItsShardFunctionAndItsLog) {
  const std::pair<const char*, const char*> cases[] = {
      {"shards = 16\n", "types.a.shards cannot change"},
      {"partitioner = 'crc32'\n", "set partitioner = \"murmur2\""},
      {"id_separator = '/'\n", "set id_separator = \"\""},
      {"workers = 8\n", "types.a.workers cannot change"},
      {"renamed_from = 'z'\n", "the log a would be abandoned"},
  };
  for (const auto& [line, words] : cases)
    EXPECT_THAT(refusal(durable_type + source_of_a, durable_type + line + source_of_a), HasSubstr(words));
  EXPECT_THAT(refusal(durable_type, plain_type), HasSubstr("keep durability = \"state\""));
  EXPECT_THAT(refusal(durable_type, plain_type + "role = 'r'\n"), HasSubstr("keep durability = \"state\""));
}

TEST_F(PlanTest, ADefaultMustNotChangeADurableTypesShardFunction) {
  running_["a"].partitioner = "crc32";
  EXPECT_THAT(refusal(durable_type + source_of_a, durable_type),
              testing::AllOf(HasSubstr("set shards = 8"), HasSubstr("set partitioner = \"crc32\"")));
  EXPECT_EQ(refusal(durable_type + source_of_a, durable_type + "shards = 8\npartitioner = 'crc32'\n"), "");
  running_["a"].shards = 64;
  EXPECT_THAT(refusal(durable_type, durable_type + "replicated = true\n"), HasSubstr("set shards = 64"));
}

TEST_F(PlanTest, ASourceMustNotChangeADurableTypesPartitionerOrOffsets) {
  const std::string fed = durable_type + source_of_a;
  EXPECT_EQ(refusal(fed, fed + "id = 'message'\n"), "");
  EXPECT_THAT(refusal(fed, fed + "key_format = 'long'\n"), HasSubstr("set partitioner = \"murmur2\""));
  EXPECT_THAT(refusal(fed, fed + "offsets_name = 'x'\n"), HasSubstr("keep offsets_name = \"\""));
  running_["a"].partitioner = "crc32";
  EXPECT_THAT(refusal(fed, fed + "id = 'message'\n"), HasSubstr("set partitioner = \"crc32\""));
}

TEST_F(PlanTest, StoredDataNeedsItsConsentsWhileNothingRuns) {
  running_.clear();
  const std::string fed = durable_type + source_of_a;
  const std::string times = "lateness = '1s'\nidle_after = 'never'\n";
  EXPECT_THAT(consents(fed, fed + "key_format = 'long'\n"), ElementsAre("stored-data"));
  EXPECT_THAT(consents(fed + times + "time = 'timestamp'", fed + times + "time = 'message'"),
              ElementsAre("dead-letters"));
}

TEST_F(PlanTest, EachRemovalNeedsItsConsent) {
  const std::string all = durable_type + source_of_a + sink_table("out", "t");
  EXPECT_THAT(consents(all, ""), ElementsAre("remove=in", "remove=m", "remove=out"));
  EXPECT_THAT(plan(all, "").reopened_types, IsEmpty());
  running_.clear();
  EXPECT_THAT(consents(durable_type, with_module), ElementsAre("remove=a"));
}

TEST_F(PlanTest, ATypeCanBeRenamedAndRenamedBack) {
  const std::string renamed = with_module + "[types.b]\ndurability = 'state'\nrenamed_from = 'a'\n";
  const std::string moved = source_table("in", "b");
  EXPECT_THAT(consents(durable_type + source_of_a, renamed + moved), IsEmpty());
  EXPECT_THAT(plan(durable_type + source_of_a, renamed + moved).reopened_types, ElementsAre("b"));
  EXPECT_THAT(refusal(durable_type, renamed + "shards = 2\n"), HasSubstr("types.b.shards cannot change"));
  running_ = {{"b", running_.at("a")}};
  EXPECT_THAT(consents(renamed + moved, durable_type + source_of_a), IsEmpty());
}

}  // namespace
}  // namespace shoal::application
