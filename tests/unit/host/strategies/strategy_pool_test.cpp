// Goal: each ask gets its own answer from the version that is loaded, and nothing waits for a strategy that
// hangs. Method: real processes; the test is the thread of sharding.

#include "host/strategies/strategy_pool.hpp"

#include <gmock/gmock.h>
#include <signal.h>

#include "tests/unit/host/strategies/asked.hpp"

namespace shoal::strategies {
namespace {

class StrategyPoolTest : public testing::Test {
 protected:
  modules::Strategy loaded(const std::string& module, const std::string& name) {
    modules::Strategy strategy = strategy_of(module, name, directory_);
    strategy.generation = modules::GenerationNumber{++loads_};
    return strategy;
  }
  void ask(const std::string& name, std::vector<sharding::Setting> settings = {}) {
    pool_->ask({sharding::AskId{++asks_}, {name, std::move(settings)}, four_shards()}, 10 * long_timeout_ms);
  }
  // It is the only one, it is to the last ask, and a wake-up has announced it.
  AllocationAnswer answer() {
    std::vector<Answered> answers;
    EXPECT_TRUE(
        comes_true([&] { return is_woken_.exchange(false) && !(answers = pool_->take_answers()).empty(); }));
    EXPECT_EQ(answers.size(), 1U);
    EXPECT_EQ(answers.at(0).ask, sharding::AskId{asks_});
    return answers.at(0).answer;
  }
  ProcessIds ask_and_hang() {
    std::filesystem::remove(directory_ / "ids");
    ask("unruly", {text_setting("does", "hangs"), text_setting("file", directory_ / "ids")});
    return ProcessIds(directory_ / "ids");
  }
  // Those of all threads.
  static std::vector<int> children() {
    std::vector<int> ids;
    for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
      std::ifstream stat(entry.path() / "stat");
      int id = 0;
      int parent = 0;
      std::string name;
      char state = 0;
      if (stat >> id >> name >> state >> parent && parent == ::getpid() && name == "(shoal-strategy)")
        ids.push_back(id);
    }
    return ids;
  }

  tests::TestDirectory directory_;
  std::uint64_t loads_ = 0;
  std::uint64_t asks_ = 0;
  std::atomic<bool> is_woken_{false};
  std::optional<StrategyPool> pool_{std::in_place, [this] { is_woken_ = true; }, test_process};
};

TEST_F(StrategyPoolTest, AProcessStartsWithItsModuleAndAgainAfterItsEnd) {
  pool_->follow({loaded("unruly", "unruly")});
  std::vector<int> ids;
  const auto runs_other_than = [&](int id) {
    return comes_true([&] { return (ids = children()).size() == 1 && ids.front() != id; });
  };
  ASSERT_TRUE(runs_other_than(0));
  ask("unruly");
  EXPECT_EQ(answer().reasons[0], std::to_string(ids.front()));
  ask("unruly", {text_setting("does", "aborts")});
  EXPECT_EQ(answer().fault, AllocationFault::died);
  ASSERT_TRUE(runs_other_than(ids.front()));
  ::kill(ids.front(), SIGKILL);
  ASSERT_TRUE(runs_other_than(ids.front()));
  ask("unruly");
  EXPECT_EQ(answer().reasons[0], std::to_string(ids.front()));
}

TEST_F(StrategyPoolTest, OneThatHangsDelaysNeitherAnotherNorItsNextAskNorTheEnd) {
  pool_->follow({loaded("unruly", "unruly"), loaded("corner_2", "corner")});
  const ProcessIds first = ask_and_hang();
  ASSERT_TRUE(first.are_known);
  ask("corner");
  EXPECT_THAT(answer().homes, testing::Each(1U));
  ask("unruly", {{"n", "2"}});
  EXPECT_EQ(answer().reasons[1], R"({"n":2})");
  EXPECT_TRUE(ends(first.own));
  const ProcessIds second = ask_and_hang();
  ASSERT_TRUE(second.are_known);
  pool_.reset();
  EXPECT_TRUE(ends(second.own));
  EXPECT_TRUE(ends(second.fork));
}

TEST_F(StrategyPoolTest, ANewVersionGetsTheAskAndOthersGoOn) {
  const modules::Strategy other = loaded("unruly", "unruly");
  pool_->follow({other, loaded("corner_1", "corner")});
  ask("unruly");
  const std::string id = answer().reasons[0];
  ask("corner");
  ASSERT_TRUE(comes_true([&] { return is_woken_.load(); }));
  pool_->follow({other, loaded("corner_2", "corner")});
  EXPECT_THAT(answer().homes, testing::Each(1U));
  EXPECT_EQ(pool_->offers(),
            (std::vector<sharding::StrategyOffer>{{"corner", "corner_2"}, {"unruly", "unruly"}}));
  ask("unruly");
  EXPECT_EQ(answer().reasons[0], id);
}

TEST_F(StrategyPoolTest, AnAskForOneThatIsGoneOrCannotStartIsAnswered) {
  pool_->follow({loaded("unruly", "unruly")});
  const ProcessIds ids = ask_and_hang();
  ASSERT_TRUE(ids.are_known);
  modules::Strategy broken = loaded("corner_1", "corner");
  std::filesystem::remove(broken.copy);
  pool_->follow({broken});
  EXPECT_EQ(answer().fault, AllocationFault::missing);
  EXPECT_TRUE(ends(ids.own));
  ask("corner");
  EXPECT_THAT(answer().failure, testing::HasSubstr("cannot be read"));
}

}  // namespace
}  // namespace shoal::strategies
