// Goal: a module that does not begin is named, and blocks no other module; strategies follow their
// file. Method: a standalone host's lanes, and a file whose reading ends when the test says so.

#include "host/loading/module_loading.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>

#include <future>

#include "host/deployment/disk_store.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "host/process/data_directory.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/waiting.hpp"

namespace shoal::control {
namespace {

using std::chrono::steady_clock;
using testing::HasSubstr;

class ModuleLoadingTest : public testing::Test {
 protected:
  // Each module's id must be the name of its file.
  void start(const std::vector<std::filesystem::path>& files) {
    std::string text = fmt::format("node.data_dir = '{}'\n", config_.node.data_dir.string());
    text += fmt::format("node.module_load_timeout = \"{}ms\"\n", load_timeout_ms_);
    for (const char* type : {"good", "configured", "configured-second"})
      text += fmt::format("types.{}.durability = 'none'\n", type);
    for (const std::filesystem::path& file : files)
      text += fmt::format("[[modules]]\npath = '{}'\n", file.string());
    config::LoadOptions load_options;
    load_options.working_directory = config_.node.data_dir;
    load_options.host_name = "test";
    own_file_ = config::load_text(text, load_options).value();
    current_.set(own_file_.config);

    ModuleLoading::Options options;
    options.types = {&current_, &lanes_, &types_};
    options.own_file = &own_file_;
    options.registry = &registry_;
    options.writers = &writers_;
    options.store = &store_;
    options.saved_revisions = &revisions_;
    options.wake = [] {};
    options.follow = [this](config::Config next) -> Result<void> {
      current_.set(std::move(next));
      return success();
    };
    options.trial = [](const Trial& trial) { return TriedModule{trial.source.stem(), "1.0.0"}; };
    options.on_strategies = [this](const auto& loaded) { strategies_ = loaded; };
    loading_.emplace(std::move(options));
    loading_->types().open_types();
    loading_->status().set_step({application::HostPhase::serving});
  }

  static config::Config config_in(const std::filesystem::path& data_dir) {
    config::Config config;
    config.node.data_dir = data_dir;
    return config;
  }

  static std::vector<std::unique_ptr<engine::Lane>> make_lane() {
    std::vector<std::unique_ptr<engine::Lane>> made;
    made.push_back(engine::make_lane(engine::Lane::Options{}));
    return made;
  }

  template <class Condition>
  bool comes_true(const Condition& condition) {
    return shoal::comes_true([&] {
      if (condition()) return true;
      loading_->poll(steady_clock::now());
      return false;
    });
  }

  // The module writes a line to the log while it begins.
  const std::filesystem::path slow_ = tests::test_module("configured");
  int load_timeout_ms_ = 600'000;
  std::promise<void> go_on_;
  std::shared_future<void> may_go_on_ = go_on_.get_future().share();

  tests::TestDirectory directory_;
  const config::Config config_ = config_in(directory_ / "");
  config::CurrentConfig current_{config_};
  config::Loaded own_file_;
  deployment::DiskStore store_ = deployment::DiskStore::open({process::deployments_directory(config_),
                                                              process::module_copies_directory(config_),
                                                              process::crashed_modules_file(config_)})
                                     .value();
  application::DiskRevisions revisions_ =
      application::DiskRevisions::open(process::revisions_directory(config_)).value();
  modules::Registry registry_{{process::module_copies_directory(config_),
                               [this](shoal_log_level, std::string_view, std::string_view text) {
                                 if (text == "configure") may_go_on_.wait();
                               },
                               "0.1.0"}};
  engine::ActiveLimits limits_;
  engine::LaneGroup lanes_{make_lane(), [](const modules::EntityType&) { return engine::TypePolicy{}; },
                           limits_};
  engine::TypeDirectory types_;
  std::vector<modules::Strategy> strategies_;
  SinkWriters writers_{registry_.formats(), [] {}};
  std::optional<ModuleLoading> loading_;
};

TEST_F(ModuleLoadingTest, AModuleThatDoesNotBeginIsNamedAndOvertaken) {
  load_timeout_ms_ = 1'000;
  start({slow_, tests::test_module("good")});
  ASSERT_TRUE(comes_true([&] { return loading_->status().current() == slow_; }));
  EXPECT_TRUE(comes_true([&] {
    return loading_->runtime().list().size() == 1 &&
           loading_->status().check().reason.find("module configured") != std::string::npos;
  }));
  EXPECT_THAT(loading_->status().check().reason, HasSubstr("has not loaded within 1 s"));
  go_on_.set_value();
  ASSERT_TRUE(comes_true([&] { return loading_->runtime().list().size() == 2; }));
  EXPECT_EQ(loading_->status().current(), "");
  EXPECT_EQ(loading_->status().check().reason, "");
  EXPECT_EQ(loading_->runtime().list().back().id, "configured");
  EXPECT_EQ(loading_->runtime().list().back().generation, 2U);
  EXPECT_NE(types_.find("configured-second"), nullptr);
  EXPECT_EQ(loading_->status().state_of("anything"), application::TypeState::unknown);
}

TEST_F(ModuleLoadingTest, AMissingFileIsReportedAndTheOthersRun) {
  start({directory_ / "missing.so", tests::test_module("good")});
  ASSERT_TRUE(comes_true([&] { return loading_->runtime().list().size() == 1; }));
  EXPECT_THAT(loading_->status().check().reason, HasSubstr("missing.so"));
}

TEST_F(ModuleLoadingTest, AModuleThatIsTooOldIsReportedUntilItIsRebuilt) {
  const std::filesystem::path file = directory_ / "good.so";
  tests::write_file(file, tests::read_file(tests::test_module("older_abi")));
  start({file});
  ASSERT_TRUE(comes_true([&] { return loading_->status().check().reason.find("ABI") != std::string::npos; }));
  EXPECT_THAT(loading_->status().check().reason, HasSubstr("rebuild it with this release's SDK"));
  EXPECT_TRUE(loading_->runtime().list().empty());
  tests::write_file(file, tests::read_file(tests::test_module("good")));
  loading_->reload([](const Result<void>& applied) { EXPECT_TRUE(applied.has_value()); });
  EXPECT_TRUE(comes_true([&] { return loading_->status().check().reason.empty(); }));
  EXPECT_EQ(loading_->runtime().list().size(), 1U);
}

TEST_F(ModuleLoadingTest, WhatWaitsAtTheEndIsNotLoaded) {
  start({slow_, tests::test_module("good")});
  ASSERT_TRUE(comes_true([&] { return loading_->status().current() == slow_; }));
  go_on_.set_value();
  loading_.reset();
  EXPECT_TRUE(registry_.list().empty());
}

TEST_F(ModuleLoadingTest, AReloadReplacesStrategiesWhoseFileHasChangedAndKeepsThemWhereItIsBad) {
  const std::filesystem::path file = directory_ / "corner.so";
  const auto version_after_reload = [&] {
    bool has_ended = false;
    loading_->reload([&](const Result<void>& applied) { has_ended = applied.has_value(); });
    EXPECT_TRUE(comes_true([&] { return has_ended; }));
    EXPECT_EQ(loading_->status().check().reason, "");
    EXPECT_EQ(loading_->runtime().list().size(), 1U);
    return strategies_.at(0).version.substr(0, 5);
  };
  tests::write_file(file, tests::read_file(tests::test_module("corner_1")));
  start({file});
  ASSERT_TRUE(comes_true([&] { return !strategies_.empty(); }));
  EXPECT_THAT(loading_->runtime().list().at(0).strategies, testing::ElementsAre("corner"));
  tests::write_file(file, "half a file");
  EXPECT_EQ(version_after_reload(), "1.0.0");
  tests::write_file(file, tests::read_file(tests::test_module("corner_2")));
  EXPECT_EQ(version_after_reload(), "2.0.0");
}

}  // namespace
}  // namespace shoal::control
