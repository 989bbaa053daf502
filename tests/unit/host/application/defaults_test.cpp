// Goal: a revision gets the defaults of its cluster version, and a stored application keeps its meaning.
// Method: the pure functions, on a history of one module whose types the test makes up.
#include "host/application/defaults.hpp"

#include <gmock/gmock.h>

#include "host/application/edits.hpp"
#include "host/application/elements.hpp"
#include "host/application/host_file.hpp"
#include "host/application/versions.hpp"
#include "host/config/former_defaults.hpp"
#include "tests/unit/host/application/documents.hpp"

namespace shoal::application {
namespace {

class DefaultsTest : public testing::Test {
 protected:
  using Part = config::Document::Kind;

  Basis basis() const {
    const auto& targets = history_.empty() ? std::vector<deployment::Target>() : history_.back().targets;
    if (targets.empty()) return {history_};
    const deployment::Deployment steady{
        .module = "cars", .number = 1, .old_file = targets[0].file, .revision = targets[0].since};
    return {history_, {steady}, {{"car", {"cars", 4}}}};
  }

  static config::Document file_of(const std::string& rest) {
    return tests::document_of(tests::module_table("cars") + rest);
  }

  // Returns the refusal, if there is one.
  std::string commit(const Change& change) {
    const Result<Draft> draft =
        draft_with_defaults(basis(), change, change.given, {}, discovery_, version_, 0);
    if (!draft) return draft.error().message;
    changes_ = draft.value().changes;
    if (history_.empty() || draft.value().revision != history_.back())
      history_.push_back(draft.value().revision);
    history_.back().cluster_version = history_.back().required_version = version_;
    return "";
  }

  std::string apply(const std::string& rest) {
    return commit(change_of(management::ApplyApplication{{}, tests::module_table("cars") + rest}).value());
  }

  std::string start_with(const std::string& rest) {
    const auto edit = [](const Basis& on, const config::Document& given) -> Result<config::Document> {
      return merged(on.newest().document, on.newest().file.value_or(AcceptedFile{}).document, given);
    };
    return commit(
        {.given = with_accepted_defaults(file_of(rest), basis().newest()), .edit = edit, .file_version = 0});
  }

  Precedence precedence(const std::string& rest) const {
    return precedence_of({0, file_of(rest)}, history_.back().file);
  }

  void raise() {
    version_ = config::default_durability_version;
    for (int step = 0; step < 2; ++step)
      history_.push_back(draft_raise(basis(), {.cluster_version = version_}, {}, {}, 0).value().revision);
  }

  // Returns an empty string if the newest revision does not spell the key out.
  std::string written(Part kind, const std::string& name, const std::string& key) const {
    const config::Document::Element* element = history_.back().document.find(kind, name);
    return element != nullptr && element->keys.contains(key) ? text_of(*element, key) : "";
  }
  std::string durability(const std::string& type = "car") const {
    return written(Part::type, type, "durability");
  }

  std::vector<std::string> changed_keys() const {
    std::vector<std::string> keys;
    for (const management::ApplicationChange& change : changes_) {
      for (const auto& [key, from, to] : change.keys) keys.push_back(key + " " + to);
    }
    return keys;
  }

  const std::string source_ = tests::source_table("trips", "car");
  const std::string sink_ = tests::sink_table("out", "out");
  const std::string timed_ = "[types.meter]\ndurability = 'state'\n" + tests::source_table("ticks", "meter") +
                             "time = 'timestamp'\nlateness = '1s'\nidle_after = '1m'\n";
  cluster::Version version_ = config::default_durability_version;
  Discovery discovery_{{"cars", {{"car", {"state", true}}}}};
  History history_;
  std::vector<management::ApplicationChange> changes_;
};

TEST_F(DefaultsTest, ARevisionSpellsOutWhatItsFileLeavesOpen) {
  ASSERT_EQ(apply(timed_ + sink_), "");
  EXPECT_EQ(durability(), "state");
  EXPECT_EQ(written(Part::source, "ticks", "idle_partitions"), "exclude");
  EXPECT_EQ(written(Part::sink, "out", "timestamp"), "auto");
  ASSERT_EQ(apply(timed_ + sink_), "");
  EXPECT_EQ(history_.size(), 1U);
}

TEST_F(DefaultsTest, ARefusedTypeRunsOnceTheFileSaysNone) {
  discovery_["cars"]["car"] = {"", true, "it blocks"};
  EXPECT_EQ(apply(""), "it blocks");
  EXPECT_EQ(apply("[types.car]\ndurability = 'none'\n"), "");
  EXPECT_EQ(durability(), "none");
}

TEST_F(DefaultsTest, NoneIsStoredBeforeATypeHasState) {
  discovery_["cars"]["car"] = {};
  ASSERT_EQ(apply(""), "");
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n"), "");
  EXPECT_EQ(durability(), "none");
  EXPECT_EQ(changes_.at(0).effect, "no pause");
}

TEST_F(DefaultsTest, ADurableTypeStaysSoWithoutItsStateOrItsDiscovery) {
  ASSERT_EQ(apply(""), "");
  for (const Discovery& discovery : {Discovery{{"cars", {{"car", {}}}}}, Discovery{}}) {
    discovery_ = discovery;
    ASSERT_EQ(apply(""), "");
    EXPECT_EQ(durability(), "state");
  }
}

TEST_F(DefaultsTest, AnOlderVersionStoresOnlyWhatItsHostsUnderstand) {
  version_ = 3;
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n" + timed_ + "idle_partitions = 'clock'\n" + sink_), "");
  EXPECT_EQ(history_.back().document.find(Part::type, "car"), nullptr);
  EXPECT_EQ(written(Part::source, "ticks", "idle_partitions") + written(Part::sink, "out", "timestamp"), "");
  EXPECT_THAT(apply("[types.car]\nstandbys = 1\n"), testing::HasSubstr("add durability = \"state\""));
}

TEST_F(DefaultsTest, TheRaiseKeepsTheMeaningAndTheNextPlanShowsEachChange) {
  version_ = 3;
  ASSERT_EQ(apply(timed_ + sink_), "");
  raise();
  EXPECT_EQ(durability(), "none");
  EXPECT_EQ(written(Part::source, "ticks", "idle_partitions"), "clock");
  EXPECT_EQ(written(Part::sink, "out", "timestamp"), "event");
  EXPECT_THAT(differences(history_.front().document, history_.back().document), testing::IsEmpty());
  ASSERT_EQ(apply(timed_ + sink_), "");
  EXPECT_THAT(changed_keys(), testing::ElementsAre(R"(durability "state")", R"(idle_partitions "exclude")",
                                                   R"(timestamp "auto")"));
}

TEST_F(DefaultsTest, ARollbackAcrossTheRaiseHasTheFormerDefaults) {
  version_ = 3;
  ASSERT_EQ(apply(sink_), "");
  raise();
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n" + sink_), "");
  ASSERT_EQ(commit(change_of(management::RollBackApplication{{}, 1})), "");
  EXPECT_EQ(durability(), "none");
  EXPECT_EQ(written(Part::sink, "out", "timestamp"), "event");
}

TEST_F(DefaultsTest, AHostsFileKeepsItsMeaningThroughTheRaiseAndLaterEdits) {
  version_ = 3;
  ASSERT_EQ(start_with(sink_), "");
  raise();
  EXPECT_EQ(precedence(sink_), Precedence::follow);
  EXPECT_EQ(precedence("[types.car]\ndurability = 'none'\n" + sink_), Precedence::follow);
  for (const char* topic : {"first", "second"}) {
    ASSERT_EQ(start_with(sink_ + tests::sink_table("new", topic)), "");
    EXPECT_EQ(durability(), "none");
    EXPECT_EQ(written(Part::sink, "out", "timestamp"), "event");
    EXPECT_EQ(written(Part::sink, "new", "timestamp"), "auto");
  }
}

TEST_F(DefaultsTest, AHostsFileDiffersOnlyWhereItWasEdited) {
  ASSERT_EQ(start_with(timed_ + sink_ + "timestamp = 'now'\n"), "");
  EXPECT_THAT(differences(history_.back().file->document, history_.back().document), testing::IsEmpty());
  EXPECT_EQ(precedence(timed_ + sink_ + "timestamp = 'now'\n"), Precedence::follow);
  EXPECT_EQ(precedence(timed_ + sink_), Precedence::changed);
  EXPECT_EQ(precedence(timed_ + "idle_partitions = 'clock'\n" + sink_ + "timestamp = 'now'\n"),
            Precedence::changed);
}

TEST_F(DefaultsTest, AHostsFileDecidesADurabilityThatWasOpen) {
  const std::string none = "[types.car]\ndurability = 'none'\n";
  discovery_["cars"]["car"] = {};
  ASSERT_EQ(start_with(""), "");
  EXPECT_FALSE(decides_durability(file_of(""), basis()));
  EXPECT_TRUE(decides_durability(file_of(none), basis()));
  ASSERT_EQ(start_with(none), "");
  EXPECT_EQ(durability(), "none");
  EXPECT_FALSE(decides_durability(file_of(none), basis()));
}

TEST_F(DefaultsTest, ANoneFromBeforeTheRaiseDecidesNothing) {
  const std::string none = "[types.car]\ndurability = 'none'\n";
  version_ = 3;
  ASSERT_EQ(start_with(none), "");
  EXPECT_FALSE(decides_durability(file_of(none), basis()));
  raise();
  discovery_["cars"]["car"] = {};
  ASSERT_EQ(apply(""), "");
  EXPECT_FALSE(decides_durability(file_of(none), basis()));
}

TEST_F(DefaultsTest, AnEditOfAHostsFileUndoesNoApply) {
  const std::string file = sink_ + tests::sink_table("gone", "gone");
  ASSERT_EQ(start_with(file), "");
  ASSERT_EQ(apply(sink_ + "timestamp = 'now'\n"), "");
  for (const char* topic : {"first", "second"}) {
    ASSERT_EQ(start_with(file + tests::sink_table("new", topic) + "timestamp = 'event'\n"), "");
    EXPECT_EQ(written(Part::sink, "out", "timestamp"), "now");
    EXPECT_EQ(written(Part::sink, "new", "timestamp"), "event");
    EXPECT_EQ(history_.back().document.find(Part::sink, "gone"), nullptr);
    EXPECT_EQ(history_.back().file->document.find(Part::sink, "out")->keys.count("timestamp"), 1U);
  }
}

TEST_F(DefaultsTest, ACanaryThatFailsAfterTheRaiseRestoresTheFormerDefaults) {
  version_ = 3;
  ASSERT_EQ(apply(sink_), "");
  const deployment::Deployment restored = basis().deployment("cars");
  ASSERT_EQ(apply(""), "");
  history_.back().targets[0].file.sha256 = "canary";
  raise();
  const Result<config::Document> undone = automatic_rollback(restored, 0).edit(basis(), {});
  ASSERT_TRUE(undone);
  const config::Document::Element* sink = undone.value().find(Part::sink, "out");
  ASSERT_NE(sink, nullptr);
  EXPECT_EQ(sink->keys.at("timestamp"), R"("event")");
}

TEST_F(DefaultsTest, ARollbackAcrossTheRaiseNamesNoLaterDurableType) {
  version_ = 3;
  ASSERT_EQ(apply(""), "");
  raise();
  discovery_["cars"]["truck"] = {"state", true};
  ASSERT_EQ(apply(""), "");
  Basis running = basis();
  running.types["truck"] = running.types.at("car");
  const config::Document former = with_former_defaults(running, history_.front(), version_);
  EXPECT_EQ(former, file_of("[types.car]\ndurability = 'none'\n"));
}

TEST_F(DefaultsTest, OnlyAFileChangesStateToEvents) {
  discovery_["cars"]["car"] = {"events", true};
  ASSERT_EQ(apply("[types.car]\ndurability = 'state'\n"), "");
  ASSERT_EQ(apply(""), "");
  EXPECT_EQ(durability(), "state");
}

TEST_F(DefaultsTest, AStateThatWouldLackRecordsNeedsAChoice) {
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n" + source_), "");
  EXPECT_THAT(apply(source_), testing::HasSubstr("lost_journal = \"continue\""));
  EXPECT_THAT(apply(source_ + "start = 'earliest'\n"), testing::HasSubstr("--to earliest --reset-state"));
  ASSERT_EQ(apply(source_ + "lost_journal = 'continue'\n"), "");
  EXPECT_EQ(durability(), "state");
}

TEST_F(DefaultsTest, ARunningTypeNeedsThatChoiceWhateverItsKeysAre) {
  const std::string durable = "[types.car]\ndurability = 'state'\n";
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n" + source_), "");
  for (const std::string& rest : {durable + source_, durable + source_ + "start = 'earliest'\n",
                                  source_ + "offsets = 'none'\nstart = 'earliest'\n"})
    EXPECT_THAT(apply(rest), testing::HasSubstr("lost_journal = \"continue\"")) << rest;
  std::string renamed = source_;
  renamed.replace(renamed.find("trips"), 5, "rides");
  EXPECT_THAT(apply(renamed), testing::HasSubstr("source 'rides' has read"));
  ASSERT_EQ(apply(durable + source_ + "lost_journal = 'continue'\n"), "");
  EXPECT_EQ(apply(durable + source_), "");
}

TEST_F(DefaultsTest, ATypeIsNewlyDurableUntilItIsReopenedAgain) {
  const auto newly_durable = [this] { return newly_durable_types(history_, wanted_of(basis())); };
  discovery_["cars"]["car"] = {"state", false};
  ASSERT_EQ(apply("[types.car]\ndurability = 'none'\n" + source_), "");
  ASSERT_EQ(apply(source_), "");
  EXPECT_THAT(newly_durable(), testing::ElementsAre("car"));
  ASSERT_EQ(apply(source_ + "start = 'earliest'\n"), "");
  EXPECT_THAT(newly_durable(), testing::IsEmpty());
}

TEST_F(DefaultsTest, ASavedFileNeitherGainsNorLosesADefault) {
  for (const std::string& rest : {sink_, sink_ + "timestamp = 'auto'\n"}) {
    ASSERT_EQ(apply(rest), "");
    const config::Document shown = config::without_defaults(history_.back().document, version_);
    EXPECT_EQ(config::as_saved_over(shown, version_, file_of(rest)), file_of(rest));
  }
}

}  // namespace
}  // namespace shoal::application
