#pragma once
// A token bucket that allows 20 requests a second, after a burst of 50. Not thread-safe.

#include <algorithm>
#include <chrono>

namespace shoal::registry {

class RateLimit {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // Takes a token, and returns the time at which the request may be sent.
  Time reserve(Time now) {
    full_at_ = std::max(full_at_, now) + interval;
    return std::max(now, full_at_ - burst * interval);
  }

 private:
  static constexpr std::chrono::milliseconds interval{50};
  static constexpr int burst = 50;

  Time full_at_;
};

}  // namespace shoal::registry
