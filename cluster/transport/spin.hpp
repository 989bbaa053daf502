#pragma once
// Spin decides when the transport thread busy-polls (spins) instead of sleeping. Waking a thread on an idle
// core costs more than all other work of a round trip, and under load the next message usually follows
// shortly.
//
// The thread spins only while batches on the `user` channel arrive in close succession, and only on an
// uncontended core. The caller passes the time, in microseconds of a steady clock.

#include <algorithm>
#include <cstdint>

namespace shoal::transport {

class Spin {
 public:
  static constexpr std::int64_t close_us = 1'000;  // two batches that are further apart cause no spin
  static constexpr std::int64_t long_yield_us = 1'000;
  static constexpr std::int64_t backoff_us_min = 5'000;
  static constexpr std::int64_t backoff_us_max = 1'000'000;

  // `spin_us` is how long the thread spins after a batch. 0 disables spinning.
  explicit Spin(std::int64_t spin_us) : spin_us_(spin_us) {}

  // Called when a batch was sent or received.
  void carried(std::int64_t now_us) {
    if (now_us < close_until_us_ && now_us >= backoff_until_us_) until_us_ = now_us + spin_us_;
    close_until_us_ = now_us + close_us;
  }

  // Called when the thread has yielded its core for this interval. A sleeping thread is woken at once, but a
  // yielding thread waits for the end of the other thread's time slice. After a long yield, spinning
  // therefore backs off exponentially.
  void yielded(std::int64_t from_us, std::int64_t now_us) {
    if (now_us - from_us < long_yield_us) return;
    const bool repeats = from_us - backoff_until_us_ < backoff_us_min;
    backoff_us_ = repeats ? std::min(2 * backoff_us_, backoff_us_max) : backoff_us_min;
    until_us_ = now_us;
    backoff_until_us_ = now_us + backoff_us_;
  }

  bool goes_on(std::int64_t now_us) const { return now_us < until_us_; }

 private:
  std::int64_t spin_us_;
  std::int64_t until_us_ = 0;
  std::int64_t close_until_us_ = 0;
  std::int64_t backoff_us_ = backoff_us_min;
  std::int64_t backoff_until_us_ = 0;
};

}  // namespace shoal::transport
