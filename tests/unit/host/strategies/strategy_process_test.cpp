// Goal: whatever a strategy does, the host gets an answer or a reason, and no process is left. Method: real
// processes, with modules that misbehave.

#include "host/strategies/strategy_process.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/prctl.h>

#include <cstdlib>
#include <fstream>

#include "host/strategies/ask_file.hpp"
#include "tests/unit/host/strategies/asked.hpp"

namespace shoal::strategies {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class StrategyProcessTest : public testing::Test {
 protected:
  void start(const std::string& module, const std::string& name) {
    process_.emplace(strategy_of(module, name, directory_), test_process);
    ASSERT_EQ(process_->start().failure, "");
  }
  AllocationAnswer ask(const std::vector<sharding::Setting>& settings = {},
                       std::int64_t timeout_ms = long_timeout_ms) {
    return process_->ask(settings, four_shards(), timeout_ms);
  }

  struct Dropped {
    const char* does;
    AllocationFault fault;
    const char* why;
    bool stays;
  };
  // The next ask gets its own answer.
  void expect(const Dropped& dropped) {
    SCOPED_TRACE(dropped.does);
    const AllocationAnswer answer = ask({text_setting("does", dropped.does)},
                                        dropped.fault == AllocationFault::timeout ? 50 : long_timeout_ms);
    EXPECT_EQ(answer.fault, dropped.fault);
    EXPECT_THAT(answer.failure, HasSubstr(dropped.why));
    ASSERT_EQ(process_->runs(), dropped.stays);
    if (!dropped.stays) {
      ASSERT_EQ(process_->start().failure, "");
    }
    EXPECT_EQ(ask().homes.size(), 4U);
  }

  tests::TestDirectory directory_;
  std::optional<StrategyProcess> process_;
};

TEST_F(StrategyProcessTest, AnswersAViewThatIsLargerThanItsChannel) {
  start("placing", "ranges");
  AllocationView view = four_shards();
  view.shards.resize(16'384);
  const AllocationAnswer answer = process_->ask({}, view, long_timeout_ms);
  EXPECT_EQ(std::ranges::count(answer.homes, 1U), 8'192);
  EXPECT_EQ(answer.reasons.size(), 16'384U);
  EXPECT_EQ(ask({{"threshold", "2"}}).fault, AllocationFault::settings) << "it has no configure";
}

TEST_F(StrategyProcessTest, EachFailureHasItsFaultAndItsReason) {
  using enum AllocationFault;
  start("misbehaving", "fickle");
  expect({"throws", failed, "this strategy always throws", true});
  expect({"unknown-member", unknown_member, "to member 2", true});
  expect({"homeless", homeless, "without a home", true});
  expect({"circles", circles, "it does not converge", true});
  expect({"crashes", died, "its process ended by SIGSEGV", false});
  expect({"exits", died, "its process ended with exit code 3", false});
  expect({"hangs", timeout, "it did not respond within 50 ms", false});
  expect({"eats-memory", memory, "it used more than 256 MiB", false});
  EXPECT_EQ(ask({{"unknown", "1"}}).fault, settings);
}

TEST_F(StrategyProcessTest, WhatIsNoAnswerIsNeverTakenForOne) {
  using enum AllocationFault;
  for (const Dropped& dropped :
       {Dropped{"garbage", died, "an invalid response", false},
        {"no-json", died, "an invalid response", false},
        {"old-answer", died, "an invalid response", false},
        {"floods", died, "an invalid response", false},
        {"closes", timeout, "it did not respond", false},
        {"prints-for-ever", timeout, "it did not respond", false},
        {"throws", failed, "it threw an exception: through the ABI", true},
        {"aborts", died, "by SIGABRT; its last output was: no zone is left", false}}) {
    start("unruly", "unruly");
    expect(dropped);
    EXPECT_LE(process_->take_output().size(), output_bytes_max);
  }
}

TEST_F(StrategyProcessTest, WhatItPrintsAndLogsIsKeptApart) {
  start("misbehaving", "prints");
  EXPECT_THAT(ask().homes, ElementsAre(0, 1, 0, 1));
  EXPECT_THAT(process_->take_output(), testing::EndsWith("a strategy writes to stderr\n"));
  start("unruly", "unruly");
  EXPECT_TRUE(ask({text_setting("does", "logs")}).ok());
  EXPECT_EQ(process_->take_output(), "configure\na line\n");
}

TEST_F(StrategyProcessTest, SettingsWithDotsAreTables) {
  start("unruly", "unruly");
  EXPECT_EQ(ask({{"a.b", "1"}, {"a.c", R"("x")"}, {"d", "[1.5]"}}).reasons[1],
            R"({"a":{"b":1,"c":"x"},"d":[1.5]})");
  EXPECT_EQ(
      ask({{"a", "1"}, {"a.b", "2"}}),
      AllocationAnswer::dropped(AllocationFault::settings,
                                "its setting a.b is nested inside another setting: remove one of them"));
  EXPECT_THAT(ask({{"a", "1"}, {"a", "2"}}).failure, HasSubstr("a is set twice"));
  EXPECT_THAT(ask({{"a", "one"}}).failure, HasSubstr("a is not valid JSON"));
}

TEST_F(StrategyProcessTest, AForkDoesNotAnswerAndEndsWithItsParent) {
  start("unruly", "unruly");
  const std::string id = ask().reasons[0];
  for (int round = 0; round < 3; ++round) EXPECT_EQ(ask({text_setting("does", "forks")}).reasons[0], id);
  // The fork keeps the channel open.
  const AllocationAnswer answer =
      ask({text_setting("does", "aborts"), text_setting("file", directory_ / "ids")});
  EXPECT_EQ(answer.fault, AllocationFault::died);
  const ProcessIds ids(directory_ / "ids");
  ASSERT_TRUE(ids.are_known);
  EXPECT_TRUE(ends(ids.fork));
  EXPECT_EQ(state_of(ids.own), 0) << "no zombie";
}

TEST_F(StrategyProcessTest, AHostThatInheritsAForkLeavesNoZombie) {
  ASSERT_EQ(::prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
  start("unruly", "unruly");
  ask({text_setting("does", "aborts"), text_setting("file", directory_ / "ids")});
  ::prctl(PR_SET_CHILD_SUBREAPER, 0);
  const ProcessIds ids(directory_ / "ids");
  ASSERT_TRUE(ids.are_known);
  EXPECT_EQ(state_of(ids.fork), 0);
}

TEST_F(StrategyProcessTest, ItInheritsNothingAndOutlivesSignalsForTheHost) {
  const Descriptor inheritable(::fcntl(STDERR_FILENO, F_DUPFD, 100));
  sigset_t blocked;
  sigset_t before;
  sigfillset(&blocked);
  ::pthread_sigmask(SIG_BLOCK, &blocked, &before);
  start("unruly", "unruly");
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  const std::string id = ask().reasons[0];
  const int number = std::stoi(id);
  EXPECT_TRUE(std::filesystem::exists("/proc/" + id + "/fd/3"));
  EXPECT_FALSE(std::filesystem::exists("/proc/" + id + "/fd/" + std::to_string(inheritable.number())));
  EXPECT_EQ(::getsid(number), number);
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) ::kill(number, signal);
  EXPECT_EQ(ask().reasons[0], id);
  ::kill(number, SIGUSR1);
  EXPECT_THAT(ask().failure, HasSubstr("its process ended by SIGUSR1"));
}

TEST_F(StrategyProcessTest, ItsEnvironmentHasOnlyTheLibraryPath) {
  ::setenv("SHOAL_KAFKA__CLIENT__SASL__PASSWORD", "hunter2", 1);
  ::setenv("LD_LIBRARY_PATH", "/nowhere", 0);
  start("unruly", "unruly");
  ::unsetenv("SHOAL_KAFKA__CLIENT__SASL__PASSWORD");
  std::ifstream environment("/proc/" + ask().reasons[0] + "/environ");
  std::vector<std::string> names;
  for (std::string entry; std::getline(environment, entry, '\0');) {
    const std::string name = entry.substr(0, entry.find('='));
    if (!name.ends_with("SAN_OPTIONS")) names.push_back(name);
  }
  EXPECT_THAT(names, ElementsAre("LD_LIBRARY_PATH"));
}

TEST_F(StrategyProcessTest, ItStartsFromADeletedProgramAndEndsWithAHostThatIsKilled) {
  std::filesystem::copy_file(test_process.program, directory_ / "host");
  const auto host =
      process::ChildProcess::start(directory_ / "host", {"host", strategy_of("unruly", "", directory_).copy,
                                                         "file", text_setting("", directory_ / "ids").value});
  ASSERT_TRUE(host.has_value()) << host.error().message;
  const ProcessIds ids(directory_ / "ids");
  ASSERT_TRUE(ids.are_known);
  EXPECT_FALSE(std::filesystem::exists(directory_ / "host"));
  ASSERT_NE(state_of(ids.fork), 0);
  ::kill(ids.parent, SIGKILL);
  EXPECT_TRUE(ends(ids.own));
  EXPECT_TRUE(ends(ids.fork));
}

// The name of the strategy that has answered, or the error.
std::string asked_file(const std::string& module, const std::string& name, const std::string& table = "{}",
                       const ProcessOptions& options = test_process) {
  const auto text =
      ask_file({tests::test_module(module), name, {}, long_timeout_ms, {table}, options}, four_shards());
  return text ? text.value().strategy + text.value().answer.failure : text.error().message;
}

TEST(AskFile, AsksTheNamedOrTheOnlyStrategyOrSaysWhatThereIs) {
  EXPECT_EQ(asked_file("corner_1", ""), "corner");
  EXPECT_EQ(asked_file("placing", "ranges"), "ranges");
  EXPECT_EQ(asked_file("placing", ""),
            "module file " + modules::resolve_module_path(tests::test_module("placing")).string() +
                ": it has several strategies: specify one of hashing, ranges");
  EXPECT_THAT(asked_file("placing", "other"),
              HasSubstr("it has no strategy other: specify one of hashing, ranges"));
  EXPECT_THAT(asked_file("good", ""), HasSubstr("good.so: the module has no strategies"));
  EXPECT_THAT(asked_file("none", ""), HasSubstr("none.so: cannot be read"));
}

TEST(AskFile, AProcessThatDoesNotBeginIsNamed) {
  EXPECT_THAT(asked_file("unruly", "", R"({"init": "aborts"})"),
              HasSubstr("unruly.so: while its module was initializing, its process ended by SIGABRT"));
  EXPECT_THAT(asked_file("unruly", "", R"({"init": "hangs"})", {test_process.program, 50}),
              HasSubstr("while its module was initializing, it did not respond within 50 ms"));
  EXPECT_THAT(asked_file("unruly", "", "{}", {"/nowhere"}),
              HasSubstr("its process cannot be started: /nowhere: No such file"));
}

}  // namespace
}  // namespace shoal::strategies
