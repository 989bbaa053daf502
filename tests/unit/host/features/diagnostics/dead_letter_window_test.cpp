// Goal: only unintended dead letters above 1 % of the last minute's input are an excess. Method: totals and
// times are passed by hand.
#include "host/features/diagnostics/dead_letter_window.hpp"

#include <gtest/gtest.h>

namespace shoal::control {
namespace {

class DeadLetterWindowTest : public testing::Test {
 protected:
  using Reason = engine::DeadLetterReason;

  void reject(Reason reason, std::uint64_t count) {
    totals_.dead_letters[static_cast<std::size_t>(reason)] += count;
  }
  std::optional<DeadLetterWindow::Excess> check() { return window_.check(totals_, now_ms_); }
  void pass_seconds(int seconds) {
    for (int i = 0; i < 10 * seconds; ++i, now_ms_ += 100) check();
  }

  DeadLetterWindow window_;
  DeadLetterWindow::Totals totals_;
  std::int64_t now_ms_ = 7'000;
};

TEST_F(DeadLetterWindowTest, MoreThanOnePercentIsAnExcessWithItsCommonestReason) {
  EXPECT_FALSE(check());
  totals_.turns_succeeded = 297;
  reject(Reason::turn_failed, 1);
  reject(Reason::undecodable, 2);
  EXPECT_FALSE(check());
  reject(Reason::parked, 1);
  const auto excess = check().value_or(DeadLetterWindow::Excess{});
  EXPECT_EQ(excess.unintended, 4U);
  EXPECT_EQ(excess.inputs, 301U);
  EXPECT_EQ(excess.commonest, Reason::undecodable);
}

TEST_F(DeadLetterWindowTest, TheFreshCountersOfAReopenedTypeStartANewWindow) {
  reject(Reason::turn_failed, 10);
  pass_seconds(70);
  totals_ = {.turns_succeeded = 1'000};
  reject(Reason::turn_failed, 1);
  EXPECT_FALSE(check());
}

TEST_F(DeadLetterWindowTest, IntendedDeadLettersAreOnlyInput) {
  reject(Reason::refused_by_admit, 10);
  reject(Reason::not_active, 10);
  totals_.turns_succeeded = 10;
  reject(Reason::refused_by_turn, 10);
  EXPECT_FALSE(check());
  reject(Reason::key_missing, 1);
  const auto excess = check().value_or(DeadLetterWindow::Excess{});
  EXPECT_EQ(excess.inputs, 31U);
  EXPECT_EQ(excess.commonest, Reason::key_missing);
}

TEST_F(DeadLetterWindowTest, OnlyTheLastMinuteCounts) {
  totals_.turns_succeeded = 1'000'000;
  pass_seconds(61);
  reject(Reason::undecodable, 1);
  pass_seconds(59);
  EXPECT_TRUE(check()) << "earlier successes do not hide it";
  pass_seconds(2);
  EXPECT_FALSE(check());
}

}  // namespace
}  // namespace shoal::control
