// Goal: samples add up to the time that turns have taken, at few looks at the clock. Method: a clock that
// turns and looks move.
#include "host/engine/counters/shard_work.hpp"

#include <gtest/gtest.h>

namespace shoal::engine {
namespace {

class ShardWorkTest : public testing::Test {
 protected:
  static constexpr std::int64_t read_ns = 30;

  ShardWorkTest() {
    clock_.context = this;
    clock_.steady = [](void* self) {
      ShardWorkTest& test = *static_cast<ShardWorkTest*>(self);
      ++test.reads_;
      return test.now_ns_ += read_ns;
    };
  }

  void run(ShardWork& work, std::int64_t turns, std::int64_t each_ns) {
    for (; turns > 0; --turns) {
      const MeasuredTurn measured(work, clock_);
      now_ns_ += each_ns;
    }
  }
  static ShardWork begun(std::uint64_t seed) {
    ShardWork work(seed);
    work.take_ns();
    return work;
  }

  LaneClock clock_;
  std::int64_t now_ns_ = 0;
  std::int64_t reads_ = 0;
};

TEST_F(ShardWorkTest, NothingIsTimedUntilSomebodyTakesTheWork) {
  ShardWork work(1);
  run(work, 10'000, 1'000);
  EXPECT_EQ(reads_, 0);
  EXPECT_EQ(work.take_ns(), 0U);
}

TEST_F(ShardWorkTest, FewSlowTurnsWeighMoreThanManyQuickOnesWhichAreSeldomTimed) {
  ShardWork slow = begun(1);
  ShardWork quick = begun(2);
  for (int round = 0; round < 10; ++round) {
    run(quick, 100'000, 20);
    run(slow, 1, 5 * ns_per_ms);
  }
  EXPECT_EQ(slow.take_ns(), 50'000'000U);
  EXPECT_NEAR(static_cast<double>(quick.take_ns()), 20e6, 2e6);
  EXPECT_LT(reads_, 4'000);
}

TEST_F(ShardWorkTest, SlowTurnsAmongQuickOnesCountInAnyRhythm) {
  for (const std::int64_t rhythm : {2, 64, 100}) {
    ShardWork work = begun(3);
    const std::int64_t rounds = 400'000 / rhythm;
    for (std::int64_t round = 0; round < rounds; ++round) {
      run(work, rhythm - 1, 1'000);
      run(work, 1, 50'000);
    }
    const auto true_ns = static_cast<double>(rounds * ((rhythm - 1) * 1'000 + 50'000));
    EXPECT_NEAR(static_cast<double>(work.take_ns()), true_ns, true_ns / 10) << rhythm;
  }
}

TEST_F(ShardWorkTest, TurnsThatHaveBecomeSlowShowAfterTheNextTake) {
  ShardWork work = begun(4);
  run(work, 10'000, 20);
  work.take_ns();
  run(work, 3, ns_per_ms);
  EXPECT_EQ(work.take_ns(), 3'000'000U);
}

TEST_F(ShardWorkTest, AProcessThatStallsInASampleDoesNotCountForHours) {
  ShardWork work = begun(5);
  run(work, 1, 0);
  while (!work.is_sampled()) continue;
  work.begin_sample(clock_);
  now_ns_ += 60'000 * ns_per_ms;
  work.end_sample(clock_);
  EXPECT_EQ(work.take_ns(), 70'000'000'000U);
}

}  // namespace
}  // namespace shoal::engine
