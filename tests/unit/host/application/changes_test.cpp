// Goal: differences, merges and stages lose nothing, and every stage is an application that a host can run.
// Method: examples, and laws over random documents whose elements depend on each other.
#include "host/application/changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <random>

#include "documents.hpp"
#include "host/api/modules.hpp"

namespace shoal::application {
namespace {

using config::Document;
using management::ApplicationChange;
using testing::IsEmpty;
using tests::document_of;
using tests::module_table;
using tests::sink_table;
using tests::source_table;

const std::string durable_a = "[types.a]\ndurability = 'state'\n";

std::string merged_text(const std::string& current, const std::string& from, const std::string& to) {
  return to_toml(merged(document_of(current), document_of(from), document_of(to)));
}

std::string staged_text(const std::string& running, const std::string& next, Stage stage) {
  return to_toml(staged(document_of(running), document_of(next), stage, {"a"}));
}

std::string canonical(const std::string& text) { return to_toml(document_of(text)); }

TEST(Differences, ShowTheValuesInEffect) {
  const Document from = document_of(module_table("m") + "config.fee = 2\n" + source_table("in", "a") +
                                    "[types.a]\nshards = 2\n" + sink_table("old", "t"));
  const Document to = document_of(module_table("m") + "config.fee = 3\n" + source_table("in", "b") +
                                  "[types.a]\npassivate_after = '10m'\n" + sink_table("new", "t"));
  const std::vector<ApplicationChange> expected{
      {"change", "module", "m", {{"config.fee", "2", "3"}}},
      {"change", "type", "a", {{"passivate_after", "\"never\"", "\"10m\""}, {"shards", "2", ""}}},
      {"change", "source", "in", {{"group", "\"a\"", "\"b\""}, {"type", "\"a\"", "\"b\""}}},
      {"add", "sink", "new", {{"topic", "", "\"t\""}}},
      {"remove", "sink", "old", {{"topic", "\"t\"", ""}}}};
  EXPECT_EQ(differences(from, to), expected);
}

TEST(Differences, IgnoreTheOrderOfElements) {
  EXPECT_THAT(differences(document_of(module_table("m") + module_table("n")),
                          document_of(module_table("n") + module_table("m"))),
              IsEmpty());
}

TEST(Consents, AreTheLossesThePauseAndRemovals) {
  for (const std::string_view loss : management::loss_names)
    EXPECT_TRUE(is_consent(std::string{loss})) << loss;
  for (const char* consent : {"pause", "remove=a"}) EXPECT_TRUE(is_consent(consent)) << consent;
  for (const char* other : {"", "remove", "remove=", "all"}) EXPECT_FALSE(is_consent(other)) << other;
}

TEST(Merged, KeepsWhatOnlyTheCurrentDocumentHas) {
  EXPECT_EQ(merged_text("[types.a]\nstrategy = 'mine'\nshards = 2\n" + sink_table("hot", "t"),
                        "[types.a]\nshards = 2\n", source_table("in", "a")),
            canonical("[types.a]\nstrategy = 'mine'\n" + sink_table("hot", "t") + source_table("in", "a")));
  EXPECT_EQ(merged_text("", "types.a = { shards = 2, role = 'x' }", "types.a = { shards = 2, role = 'y' }"),
            canonical("types.a.role = 'y'"));
}

TEST(Merged, ReplacesAValueWithATableAndBack) {
  EXPECT_EQ(merged_text("types.a.config.x = 1", "", "types.a.config.x.y = 2"),
            canonical("types.a.config.x.y = 2"));
  EXPECT_EQ(merged_text("types.a.config = { x.y = 2, xy = 3 }", "", "types.a.config.x = 1"),
            canonical("types.a.config = { x = 1, xy = 3 }"));
}

TEST(Merged, TreatsAModulesFileAsOneKey) {
  const auto module = [](std::map<std::string, std::string> keys) {
    return Document{{{Document::Kind::module, "m", std::move(keys)}}};
  };
  const Document current = module({{"path", "hot"}, {"sha256", "2"}});
  const Document from = module({{"path", "old"}});
  EXPECT_EQ(merged(current, from, module({{"path", "new"}})), module({{"path", "new"}}));
  EXPECT_EQ(merged(current, from, module({{"path", "old"}, {"sha256", "3"}})),
            module({{"path", "old"}, {"sha256", "3"}}));
  EXPECT_EQ(merged(current, from, module({{"path", "old"}, {"config.x", "1"}})),
            module({{"path", "hot"}, {"sha256", "2"}, {"config.x", "1"}}));
}

TEST(Staged, AddsFirstAndRemovesLast) {
  const std::string running = module_table("m") + durable_a + "publish = 'old'\n" + source_table("in", "a") +
                              sink_table("old", "t") + sink_table("both", "t");
  const std::string added =
      module_table("n") + "[types.b]\nshards = 2\n" + source_table("more", "b") + sink_table("new", "t");
  const std::string next = added + sink_table("both", "u");
  EXPECT_EQ(staged_text(running, next, Stage::additions), canonical(running + added));
  EXPECT_EQ(staged_text(running, next, Stage::changes),
            canonical(next + durable_a + "publish = 'old'\n" + sink_table("old", "t")));
}

TEST(Staged, ARunningTypeChangesAndGetsNewSourcesInTheSecondStage) {
  const std::string running = "[types.a]\npassivate_after = '1s'\n";
  EXPECT_EQ(staged_text(running, source_table("in", "a"), Stage::additions), canonical(running));
  EXPECT_EQ(staged_text(running, source_table("in", "a"), Stage::changes),
            canonical(source_table("in", "a")));
}

TEST(Staged, ARemovedFlowKeepsItsSource) {
  const std::string running = durable_a + "workers = 'partitions'\n" + source_table("in", "a");
  EXPECT_EQ(staged_text(running, "", Stage::changes), canonical(running));
}

TEST(Staged, ARenamedTypeReplacesItsFormerSelfAndNothingElseChangesEarly) {
  const std::string running = durable_a + source_table("in", "a") + sink_table("out", "t");
  const std::string renamed =
      "[types.b]\ndurability = 'state'\nrenamed_from = 'a'\n" + source_table("in", "b");
  for (const Stage stage : {Stage::additions, Stage::changes})
    EXPECT_EQ(staged_text(running, renamed, stage), canonical(renamed + sink_table("out", "t")));
}

class RandomDocuments : public testing::Test {
 protected:
  std::string one_of(std::initializer_list<std::string> texts) {
    return texts.begin()[random_() % texts.size()];
  }

  // The seed is fixed, so every run sees the same documents.
  RandomDocuments() {
    while (documents_.size() < 20) {
      if (const auto document = config::read_document(random_text(), "app.toml"))
        documents_.push_back(document.value());
    }
  }

  const Document& next() { return documents_.at(random_() % documents_.size()); }

  // Most of these texts are valid.
  std::string random_text() {
    std::string text = one_of({"", module_table("m"), module_table("m") + "config.x = [1.5, 'é']\n",
                               module_table("m") + "config.x.'y.z' = { host = 'v' }\n"});
    const std::string state = "durability = 'state'\n";
    for (const std::string type : {"a", "b", "c"}) {
      const std::string source = one_of({"", source_table("of-" + type, type)});
      text += source;
      text += "[types." + type + "]\n";
      text += one_of({"", "", "shards = 2\n", source.empty() ? "shards = 4\n" : "workers = 'partitions'\n"});
      text += one_of({"", state, state + "publish = 'out'\n", state + "renamed_from = 'd'\n",
                      type == "a" ? state + "replicated = true\n" : "reads = ['a']\n",
                      type == "b" ? "strategy = 'with:c'\n" : "strategy = 'with:b'\n"});
    }
    text += one_of({"", source_table("any", "a"), source_table("any", "b")});
    return text + one_of({"", sink_table("out", "any"), sink_table("out", "other")});
  }

  static constexpr int rounds = 40;
  std::mt19937 random_{1};
  std::vector<Document> documents_;
};

TEST_F(RandomDocuments, SurviveTheirTextAndTheirOwnStages) {
  for (const Document& document : documents_) {
    EXPECT_EQ(document_of(to_toml(document)), document) << to_toml(document);
    for (const Stage stage : {Stage::additions, Stage::changes})
      EXPECT_EQ(staged(document, document, stage, {"a"}), document);
  }
}

TEST_F(RandomDocuments, MergeExactlyTheirDifferences) {
  for (int round = 0; round < rounds; ++round) {
    const Document& current = next();
    const Document& from = next();
    const Document& to = next();
    SCOPED_TRACE(to_toml(current) + "--- from\n" + to_toml(from) + "--- to\n" + to_toml(to));
    EXPECT_EQ(differences(from, to).empty(), from == to);
    EXPECT_EQ(differences(from, to).size(), differences(to, from).size());
    EXPECT_THAT(differences(merged(from, from, to), to), IsEmpty());
    EXPECT_EQ(merged(current, from, from), current);
    const Document once = merged(current, from, to);
    EXPECT_EQ(merged(once, from, to), once);
  }
}

TEST_F(RandomDocuments, HaveStagesThatResolve) {
  config::HostConfig host;
  host.kafka.bootstrap_servers = "broker:1";
  host.journal.mode = "on";
  for (int round = 0; round < rounds; ++round) {
    const Document& running = next();
    const Document& wanted = next();
    const std::set<std::string> types{one_of({"a", "b", "c"}), one_of({"a", "b", "c"})};
    SCOPED_TRACE(to_toml(running) + "--- next\n" + to_toml(wanted));
    for (const Stage stage : {Stage::additions, Stage::changes}) {
      const auto resolved = resolve(staged(running, wanted, stage, types), host);
      EXPECT_TRUE(resolved) << resolved.error().message;
    }
  }
}

}  // namespace
}  // namespace shoal::application
