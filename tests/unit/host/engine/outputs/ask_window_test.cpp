// Goal: a sender that obeys the window keeps its receiver busy, and none of its asks times out in the
// queue. Method: a receiver that serves its queue at a fixed rate, in steps of a millisecond.
#include "host/engine/outputs/ask_window.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <deque>

namespace shoal::engine {
namespace {

class AskWindowTest : public testing::Test {
 protected:
  static constexpr std::int64_t ms = 1'000'000;

  struct Queued {
    AskWindow::Share share;
    std::int64_t asked_ns;
  };

  // Returns the number of replies.
  int run(int length_ms, int replies_per_ms, std::int64_t latency_ms, std::int64_t timeout_ms = 5'000) {
    int replies = 0;
    for (; length_ms > 0; --length_ms, now_ns_ += ms) {
      while (!window_.is_full())
        queue_.push_back({window_.open(now_ns_, now_ns_ + timeout_ms * ms), now_ns_});
      for (int left = replies_per_ms; left > 0 && !queue_.empty(); --left, ++replies) {
        const std::int64_t waited_ms = (now_ns_ - queue_.front().asked_ns) / ms;
        if (waited_ms < latency_ms) break;
        longest_ms_ = std::max(longest_ms_, waited_ms);
        window_.adapt(queue_.front().share, now_ns_);
        window_.close(queue_.front().share);
        queue_.pop_front();
      }
    }
    return replies;
  }

  AskWindow window_;
  std::deque<Queued> queue_;
  std::int64_t now_ns_ = 0;
  std::int64_t longest_ms_ = 0;
};

TEST_F(AskWindowTest, AsksToASlowReceiverUseLessThanHalfOfTheirTimeout) {
  EXPECT_GT(run(60'000, 1, 10), 59'000);
  EXPECT_LT(longest_ms_, 2'500);
}

TEST_F(AskWindowTest, ItGrowsUntilADistantReceiverIsBusy) {
  run(1'000, 500, 50);
  EXPECT_EQ(run(1'000, 500, 50), 500'000);
  EXPECT_EQ(window_.size(), AskWindow::size_max);
}

TEST_F(AskWindowTest, ItShrinksWhenTheReceiverSlowsDown) {
  run(20'000, 4, 10);
  const std::size_t before = window_.size();
  run(20'000, 2, 10);
  EXPECT_LT(window_.size(), before * 2 / 3);
  EXPECT_LT(longest_ms_, 5'000);
}

TEST_F(AskWindowTest, AsksWithALongTimeoutWeighLess) {
  run(1, 0, 0, 500'000);
  EXPECT_GE(queue_.size(), 100 * AskWindow::size_min);
}

// A durable asker's asks are opened only after its commit, and may be answered at once.
TEST_F(AskWindowTest, ItGrowsWhileUnopenedAsksFillIt) {
  window_.set_unopened(512);
  EXPECT_TRUE(window_.is_full());
  for (int i = 0; i < 100'000; ++i) {
    const AskWindow::Share share = window_.open(0, 60'000 * ms);
    window_.adapt(share, ms);
    window_.close(share);
  }
  EXPECT_FALSE(window_.is_full());
  EXPECT_EQ(window_.size(), 4 * 512U);
}

TEST_F(AskWindowTest, ItDoesNotGrowWhileItIsNotUsed) {
  for (int i = 0; i < 10'000; ++i) {
    const AskWindow::Share share = window_.open(0, 5'000 * ms);
    window_.adapt(share, ms);
    window_.close(share);
  }
  EXPECT_EQ(window_.size(), AskWindow::size_min);
}

}  // namespace
}  // namespace shoal::engine
