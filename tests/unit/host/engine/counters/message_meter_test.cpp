// Goal: few turns are timed, and yet the histogram describes all. Method: turns in virtual time.
#include "host/engine/counters/message_meter.hpp"

#include <gtest/gtest.h>

#include <random>

namespace shoal::engine {
namespace {

struct MessageMeterTest : testing::Test {
  void run(std::uint64_t duration_ns) {
    const bool is_due = meter.is_due(now_ns);
    meter.count_turn();
    if (is_due) meter.add({now_ns, duration_ns, random()});
    timed += is_due ? 1 : 0;
    now_ns += static_cast<std::int64_t>(duration_ns);
  }
  MessageMeter::Totals totals() const {
    MessageMeter::Totals all;
    meter.read(all);
    return all;
  }

  MessageMeter meter;
  std::mt19937_64 random{1};
  std::int64_t now_ns = 0;
  int timed = 0;
};

TEST_F(MessageMeterTest, AtALowRateEveryTurnIsTimed) {
  for (int i = 0; i < 1'000; ++i) run(2'000'000);
  EXPECT_EQ(timed, 1'000);
  EXPECT_EQ(totals().durations.sum_ns, 2'000'000'000U);
}

TEST_F(MessageMeterTest, AtAHighRateASmallSampleFindsPeriodicSlowTurns) {
  for (int i = 0; i < 1'600'000; ++i) run(i % 16 == 0 ? 2'000 : 100);
  EXPECT_LT(timed, 16'000);
  EXPECT_EQ(totals().turns, 1'600'000U);
  EXPECT_NEAR(static_cast<double>(totals().durations.counts[1]), 100'000, 15'000);
}

TEST_F(MessageMeterTest, ASlowTurnAfterABurstCountsOnce) {
  for (int i = 0; i < 100'000; ++i) run(100);
  now_ns += 1'000'000'000;
  run(2'000);
  EXPECT_EQ(totals().durations.counts[0], 100'000U);
  EXPECT_EQ(totals().durations.counts[1], 1U);
}

TEST(MessageMeters, NamesBeyondTheLimitShareAMeter) {
  MessageMeters meters;
  for (std::size_t i = 0; i < MessageMeters::names_max + 5; ++i)
    meters.find_or_add(std::to_string(i)).count_turn();
  meters.find_or_add("0").count_turn();
  std::map<std::string, MessageMeter::Totals> totals;
  meters.read(totals);
  EXPECT_EQ(totals.size(), MessageMeters::names_max + 1);
  EXPECT_EQ(totals["(other)"].turns, 5U);
  EXPECT_EQ(totals["0"].turns, 2U);
}

}  // namespace
}  // namespace shoal::engine
