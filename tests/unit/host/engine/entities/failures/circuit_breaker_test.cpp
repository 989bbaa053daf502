// Goal: the breaker opens only on consecutive rejections for several keys, probes with growing batches, and
// closes as documented. Method: outcomes and times are passed by hand.
#include "host/engine/entities/failures/circuit_breaker.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::engine {
namespace {

class CircuitBreakerTest : public testing::Test {
 protected:
  using Rejected = CircuitBreaker::Rejected;

  // Rejects inputs with distinct keys until the breaker is open, and returns their number, or `limit`.
  int reject(int limit, Rejected when = Rejected::on_arrival) {
    int count = 0;
    for (; count < limit && !breaker_.is_open(); ++count)
      breaker_.rejected("key" + std::to_string(++keys_), when, now_ms_);
    return count;
  }
  void pass_ms(std::int64_t ms) { breaker_.tick(now_ms_ += ms); }

  CircuitBreaker breaker_{{.rejections_max = 3}};
  std::int64_t now_ms_ = 5'000;
  int keys_ = 0;
};

TEST_F(CircuitBreakerTest, OnlyConsecutiveRejectionsOpenIt) {
  reject(2);
  breaker_.succeeded();
  reject(2);
  EXPECT_FALSE(breaker_.is_tripped(now_ms_));
  EXPECT_TRUE(breaker_.rejected("a", Rejected::on_arrival, now_ms_));
  EXPECT_TRUE(breaker_.is_open());
  EXPECT_FALSE(breaker_.rejected("b", Rejected::from_mailbox, now_ms_)) << "it has opened only once";
}

TEST_F(CircuitBreakerTest, ALimitOfZeroTurnsItOff) {
  breaker_ = CircuitBreaker({.rejections_max = 0});
  EXPECT_EQ(reject(5'000), 5'000);
}

TEST_F(CircuitBreakerTest, OneKeyDoesNotOpenItButMissingKeysDo) {
  for (int i = 0; i < 50; ++i) EXPECT_FALSE(breaker_.rejected("a", Rejected::on_arrival, now_ms_));
  EXPECT_EQ(reject(50), 1);
  breaker_.close();
  for (int i = 0; i < 3; ++i) EXPECT_EQ(breaker_.rejected("", Rejected::on_arrival, now_ms_), i == 2);
}

TEST_F(CircuitBreakerTest, AQueuedInputSeparatesOnlyTheRejectionsOnArrival) {
  for (int i = 0; i < 50; ++i) {
    reject(2);
    breaker_.queued();
  }
  for (int i = 0; i < 3; ++i) {
    EXPECT_FALSE(breaker_.is_open());
    breaker_.queued();
    reject(1, Rejected::from_mailbox);
  }
  EXPECT_TRUE(breaker_.is_open());
}

TEST_F(CircuitBreakerTest, ProbesDoubleUpToTheirLimitAndBeginAgainAfterASuccess) {
  reject(3);
  std::vector<int> probes;
  for (int i = 0; i < 12; ++i) {
    pass_ms(9'999);
    EXPECT_TRUE(breaker_.is_open());
    pass_ms(1);
    probes.push_back(reject(5'000));
  }
  EXPECT_EQ(probes, (std::vector{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1'000, 1'000}));
  pass_ms(10'000);
  breaker_.succeeded();
  EXPECT_EQ(reject(5'000), 3);
  pass_ms(10'000);
  EXPECT_EQ(reject(5'000), 1);
}

TEST_F(CircuitBreakerTest, AProbeWithoutInputIsNoLongerReported) {
  reject(3);
  pass_ms(10'000);
  EXPECT_TRUE(breaker_.is_tripped(now_ms_));
  pass_ms(10'000);
  EXPECT_FALSE(breaker_.is_tripped(now_ms_));
  EXPECT_EQ(reject(5'000), 1);
}

TEST_F(CircuitBreakerTest, KeepRejectingLastsUntilASuccessOrAPlainResume) {
  reject(3);
  breaker_.resume(CircuitBreaker::Resume::keep_rejecting);
  breaker_.close();
  EXPECT_EQ(reject(5'000), 5'000);
  breaker_.succeeded();
  EXPECT_EQ(reject(5'000), 3);
  breaker_.resume(CircuitBreaker::Resume::keep_rejecting);
  breaker_.resume(CircuitBreaker::Resume::armed);
  EXPECT_EQ(reject(5'000), 3);
}

}  // namespace
}  // namespace shoal::engine
