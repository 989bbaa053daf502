// Goal: a module that does not begin delays the modules behind it only, and is named; what may refuse a
// module leaves nothing of it. Method: a host's lanes, and a file whose reading ends when the test says so.

#include "host/control/loading/module_loading.hpp"

#include <gmock/gmock.h>

#include <atomic>
#include <future>

#include "host/deployment/disk_store.hpp"
#include "host/process/data_directory.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/waiting.hpp"

namespace shoal::control {
namespace {

using std::chrono::steady_clock;
using testing::HasSubstr;

class ModuleLoadingTest : public testing::Test {
 protected:
  ModuleLoadingTest() {
    ModuleLoading::Options options;
    options.types = {&config_, &lanes_, &types_};
    options.registry = &registry_;
    options.store = &store_;
    options.trial = [](const Trial&) { return TriedModule{"corner", "1.0.0"}; };
    options.wake = [this] { ++wakes_; };
    options.timeout = std::chrono::seconds(0);
    options.on_strategies = [this](const auto& loaded) { strategies_ = loaded; };
    loading_.emplace(std::move(options));
    loading_->open_types();
  }

  static config::Config config_in(const std::filesystem::path& data_dir) {
    config::Config config;
    config.node.data_dir = data_dir;
    return config;
  }

  static management::ModuleCommand load_of(const std::filesystem::path& file) {
    management::ModuleCommand command;
    command.kind = management::ModuleCommand::Kind::load;
    command.path = file;
    return command;
  }

  static std::vector<std::unique_ptr<lanes::Lane>> make_lane() {
    std::vector<std::unique_ptr<lanes::Lane>> made;
    made.push_back(std::make_unique<lanes::Lane>(lanes::Lane::Options{}));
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
  std::promise<void> go_on_;
  std::shared_future<void> may_go_on_ = go_on_.get_future().share();

  tests::TestDirectory directory_;
  config::Config config_ = config_in(directory_ / "");
  deployment::DiskStore store_ = deployment::DiskStore::open({process::deployments_directory(config_),
                                                              process::module_copies_directory(config_),
                                                              process::crashed_modules_file(config_)})
                                     .value();
  modules::Registry registry_{{process::module_copies_directory(config_),
                               [this](shoal_log_level, std::string_view, std::string_view text) {
                                 if (text == "configure") may_go_on_.wait();
                               },
                               "0.1.0"}};
  lanes::ActiveLimits limits_;
  lanes::LaneGroup lanes_{make_lane(), [](const modules::EntityType&) { return lanes::TypePolicy{}; },
                          limits_};
  lanes::TypeDirectory types_;
  std::atomic<int> wakes_{0};
  std::vector<modules::Strategy> strategies_;
  std::optional<ModuleLoading> loading_;
};

TEST_F(ModuleLoadingTest, AModuleThatDoesNotBeginIsNamedAndOthersFollowIt) {
  bool has_ended = false;
  const config::Module missing{directory_ / "missing.so", {}};
  loading_->load_configured({{slow_, {}}, missing, {tests::test_module("good"), {}}},
                            [&] { has_ended = true; });
  EXPECT_FALSE(loading_->has_loaded());
  ASSERT_TRUE(comes_true([&] { return loading_->current() == slow_; }));
  EXPECT_THAT(loading_->check().reason,
              HasSubstr("module " + slow_.string() + " has not initialized within 0 s"));
  EXPECT_TRUE(loading_->list().empty());
  go_on_.set_value();
  ASSERT_TRUE(comes_true([&] { return has_ended; }));
  EXPECT_TRUE(loading_->has_loaded());
  EXPECT_EQ(loading_->current(), "");
  EXPECT_THAT(loading_->check().reason, HasSubstr("missing.so"));
  ASSERT_EQ(loading_->list().size(), 2U);
  EXPECT_EQ(loading_->list().back().id, "good");
  EXPECT_NE(types_.find("configured-second"), nullptr);
  EXPECT_GE(wakes_, 3);
}

TEST_F(ModuleLoadingTest, WhoAsksForAModuleAfterTheStopIsTold) {
  loading_->shut_down();
  std::string reason;
  loading_->command(load_of(tests::test_module("good")),
                    [&](const auto& loaded) { reason = loaded.error().message; });
  EXPECT_EQ(reason, "the host is shutting down");
}

TEST_F(ModuleLoadingTest, WhatWaitsAtTheEndIsNotLoaded) {
  bool has_ended = false;
  loading_->load_configured({{slow_, {}}, {tests::test_module("good"), {}}}, [&] { has_ended = true; });
  ASSERT_TRUE(comes_true([&] { return loading_->current() == slow_; }));
  go_on_.set_value();
  loading_.reset();
  EXPECT_FALSE(has_ended);
  EXPECT_TRUE(registry_.list().empty());
}

TEST_F(ModuleLoadingTest, AReloadReplacesStrategiesWhoseFileHasChangedAndKeepsThemWhereItIsBad) {
  const std::filesystem::path file = directory_ / "mine.so";
  const auto version_after_reload = [&] {
    bool has_ended = false;
    loading_->reload(config_, {}, [&] { has_ended = true; });
    EXPECT_TRUE(loading_->has_loaded());
    EXPECT_TRUE(comes_true([&] { return has_ended; }));
    EXPECT_EQ(loading_->check().reason, "");
    EXPECT_EQ(loading_->list().size(), 1U);
    return strategies_.at(0).version.substr(0, 5);
  };
  config_.modules = {{file, {}}};
  config_.node.module_directories = {SHOAL_TEST_MODULES_DIR};
  tests::write_file(file, tests::read_file(tests::test_module("corner_1")));
  loading_->load_configured(config_.modules);
  ASSERT_TRUE(comes_true([&] { return loading_->has_loaded(); }));
  EXPECT_THAT(loading_->list().at(0).strategies, testing::ElementsAre("corner"));
  tests::write_file(file, "half a file");
  EXPECT_EQ(version_after_reload(), "1.0.0");
  tests::write_file(file, tests::read_file(tests::test_module("corner_2")));
  EXPECT_EQ(version_after_reload(), "2.0.0");
  loading_->command(load_of(tests::test_module("corner_1")), [](const auto&) {});
  EXPECT_TRUE(comes_true([&] { return strategies_.at(0).version.starts_with("1.0.0"); }));
  EXPECT_TRUE(comes_true([&] { return loading_->list().size() == 1; }));
  EXPECT_EQ(version_after_reload(), "1.0.0") << "the last change counts";
}

}  // namespace
}  // namespace shoal::control
