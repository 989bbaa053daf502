// Goal: only a lane's own running and sleeping count towards the timeout. Method: two watches, with scripted
// clocks and thread states.
#include "host/engine/group/hang_detector.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

namespace shoal::engine {
namespace {

using namespace std::chrono_literals;

class HangDetectorTest : public testing::Test {
 protected:
  void check() { detector_.check(now_, now_.time_since_epoch() / 1ms); }
  // A lane that is not in a turn keeps ticking. Lane 1 gets `cpu_share` of a processor.
  void pass(std::chrono::milliseconds time, double cpu_share = 0) {
    for (const auto end = now_ + time; now_ < end && hung_ == nullptr; now_ += 100ms) {
      for (TurnWatch& lane : lanes_) lane.beat();
      usages_[1].cpu += cpu_share * 100ms;
      check();
    }
  }

  std::array<TurnWatch, 2> lanes_;
  std::array<HangDetector::Usage, 2> usages_{{{.is_sleeping = true}, {}}};
  HangDetector::Clock::time_point now_{5s};
  const TurnWatch* hung_ = nullptr;
  Hang hang_;
  HangDetector detector_{{{&lanes_.front(), &lanes_.back()},
                          10s,
                          [this](LaneIndex lane) { return usages_.at(lane.value); },
                          [this](const TurnWatch& watch, const Hang& hang) {
                            hung_ = &watch;
                            hang_ = hang;
                          }}};
};

TEST_F(HangDetectorTest, ADeadlockCountsButAPauseOfTheHostDoesNot) {
  lanes_[0].enter({}, "a");
  pass(2s);
  now_ += 1h;
  pass(7s);
  EXPECT_EQ(hung_, nullptr);
  pass(2s);
  EXPECT_EQ(hung_, &lanes_.front());
  EXPECT_EQ(hang_.since_unix_ms, 5'000);
}

TEST_F(HangDetectorTest, AStarvedLoopIsBlamedLateAndNotTheLaneThatWaitsForIt) {
  for (TurnWatch& lane : lanes_) lane.enter({}, "a");
  pass(99s, 0.1);
  EXPECT_EQ(hung_, nullptr);
  pass(5s, 0.1);
  EXPECT_EQ(hung_, &lanes_.back());
}

TEST_F(HangDetectorTest, EachTurnHasItsOwnTimeout) {
  for (int turns = 0; turns < 3; ++turns) {
    const WatchedTurn turn(lanes_[0], {}, "a");
    pass(9s);
  }
  pass(1min);
  EXPECT_EQ(hung_, nullptr);
}

TEST_F(HangDetectorTest, ALongRecoveryIsNoHangUntilOneStateTakesTooLong) {
  for (int seconds = 0; seconds < 60; ++seconds, now_ += 1s) {
    const WatchedState access(lanes_[0], {});
    lanes_[1].beat();
    check();
  }
  EXPECT_EQ(hung_, nullptr);
  lanes_[1].beat();
  for (int seconds = 0; seconds < 10; ++seconds, now_ += 1s) check();
  EXPECT_EQ(hung_, &lanes_.front());
}

TEST(ThreadState, ARunningThreadIsNotSleeping) { EXPECT_FALSE(is_thread_sleeping(::gettid())); }

}  // namespace
}  // namespace shoal::engine
