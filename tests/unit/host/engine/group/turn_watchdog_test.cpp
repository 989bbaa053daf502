// Goal: the turn that does not end is named, once and then every minute, and no other turn is. Method:
// turns entered and left by hand, and the time as an argument.
#include "host/engine/group/turn_watchdog.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class TurnWatchdogTest : public testing::Test {
 protected:
  TurnWatchdog make(std::chrono::milliseconds warn_after) {
    TurnWatchdog::Options options;
    options.watches = {&lanes_[0], &lanes_[1]};
    options.warn_after = warn_after;
    options.names_of = [](TypeNumber type) {
      return TurnWatchdog::Names{"type-" + std::to_string(type.value), "flying", "1.2"};
    };
    options.warn = [this](const std::string& text) { warnings_.push_back(text); };
    return TurnWatchdog(std::move(options));
  }
  std::uint64_t enter(std::size_t lane, std::string_view id) { return lanes_[lane].enter(TypeNumber{3}, id); }

  static TurnWatchdog::Clock::time_point at(std::chrono::milliseconds time) {
    return TurnWatchdog::Clock::time_point(1h + time);
  }

  TurnWatch lanes_[2];
  std::vector<std::string> warnings_;
};

constexpr const char* warning_after_2s =
    "lane 1 has been running one turn for 2 s: type type-3, entity a%20b, module flying 1.2: if the turn "
    "does not end, load a fixed module; the host aborts at node.turn_timeout";

TEST_F(TurnWatchdogTest, WarnsOnceAndThenEveryMinute) {
  TurnWatchdog watchdog = make(2s);
  enter(1, "a b");
  for (auto time = 0ms; time < 2s; time += 50ms) watchdog.check(at(time), 5'000);
  EXPECT_THAT(warnings_, IsEmpty());
  EXPECT_FALSE(watchdog.state(LaneIndex{1}, at(1'999ms)).stuck);
  for (auto time = 2'000ms; time < 61s; time += 50ms) watchdog.check(at(time), 9'000);
  EXPECT_THAT(warnings_, ElementsAre(warning_after_2s));
  watchdog.check(at(62s), 9'000);
  EXPECT_EQ(warnings_.size(), 2U);
}

TEST_F(TurnWatchdogTest, TheStateIsThatOfNow) {
  TurnWatchdog watchdog = make(2s);
  const std::uint64_t turn = enter(1, "a b");
  watchdog.check(at(0s), 5'000);
  const auto state = watchdog.state(LaneIndex{1}, at(2'500ms));
  EXPECT_EQ(state.seconds, 2.5);
  ASSERT_TRUE(state.stuck);
  EXPECT_EQ(state.stuck->type, "type-3");
  EXPECT_EQ(state.stuck->id, "a b");
  EXPECT_EQ(state.stuck->module, "flying");
  EXPECT_EQ(state.stuck->version, "1.2");
  EXPECT_EQ(state.stuck->since_ms, 5'000);
  EXPECT_FALSE(watchdog.state(LaneIndex{0}, at(2'500ms)).stuck);
  lanes_[1].leave(turn);
  EXPECT_FALSE(watchdog.state(LaneIndex{1}, at(2'500ms)).stuck);
  EXPECT_EQ(watchdog.state(LaneIndex{1}, at(2'500ms)).seconds, 0);
}

TEST_F(TurnWatchdogTest, ATurnThatWaitsForTheDiskIsNotTheModulesFault) {
  const auto ns_at = [](std::chrono::milliseconds time) {
    return std::chrono::nanoseconds(at(time).time_since_epoch()).count();
  };
  TurnWatchdog watchdog = make(2s);
  const auto code_at = [&](std::chrono::milliseconds time) {
    return stuck_lane_issue(LaneIndex{1}, watchdog.state(LaneIndex{1}, at(time))).code;
  };
  lanes_[1].enter_store(ns_at(-60s));  // in an earlier turn
  lanes_[1].leave_store(ns_at(-1s));
  enter(1, "a");
  watchdog.check(at(0s), 5'000);
  lanes_[1].enter_store(ns_at(1s));
  EXPECT_EQ(code_at(5s), "store_stuck");
  lanes_[1].leave_store(ns_at(6s));
  EXPECT_EQ(code_at(7s), "store_stuck");
  EXPECT_EQ(code_at(11s), "turn_stuck");
}

TEST_F(TurnWatchdogTest, SaysWhereTheTurnIsInOnStop) {
  TurnWatchdog watchdog = make(2s);
  enter(1, "a b");
  watchdog.check(at(0s), 5'000);
  lanes_[1].enter_last();
  watchdog.check(at(2s), 5'000);
  ASSERT_EQ(warnings_.size(), 1U);
  EXPECT_THAT(warnings_[0],
              testing::HasSubstr("lane 1 has been running one turn, now in on_stop, for 2 s: type"));
  EXPECT_TRUE(watchdog.state(LaneIndex{1}, at(2s)).stuck->is_last);
}

TEST_F(TurnWatchdogTest, ATurnOfTheSameEntityIsAnotherTurn) {
  TurnWatchdog watchdog = make(2s);
  for (auto time = 0ms; time < 20s; time += 1s) {
    const std::uint64_t turn = enter(0, "busy");
    watchdog.check(at(time), 0);
    lanes_[0].leave(turn);
    watchdog.check(at(time + 500ms), 0);
  }
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(TurnWatchdogTest, AShortTimeIsCheckedAsOften) {
  TurnWatchdog watchdog = make(100ms);
  enter(1, "a");
  watchdog.check(at(0ms), 0);
  watchdog.check(at(100ms), 0);
  EXPECT_EQ(warnings_.size(), 1U);
}

TEST_F(TurnWatchdogTest, SaysHowMuchOfALongIdIsNotShown) {
  TurnWatchdog watchdog = make(1s);
  enter(1, std::string(1'024, 'x'));
  watchdog.check(at(0s), 0);
  watchdog.check(at(1s), 0);
  ASSERT_EQ(warnings_.size(), 1U);
  EXPECT_THAT(warnings_[0],
              testing::HasSubstr("entity " + std::string(64, 'x') + "... (1024 bytes), module"));
}

TEST_F(TurnWatchdogTest, WithoutATimeNothingIsChecked) {
  TurnWatchdog watchdog = make(0ms);
  enter(1, "a");
  watchdog.check(at(0s), 0);
  watchdog.check(at(1h), 0);
  EXPECT_THAT(warnings_, IsEmpty());
  EXPECT_FALSE(watchdog.state(LaneIndex{1}, at(1h)).stuck);
}

}  // namespace
}  // namespace shoal::engine
