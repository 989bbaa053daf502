#pragma once
// An Alarm lets any thread interrupt the waits of one thread, either because there is new work or because
// that thread must stop. A ring while the thread is busy ends its next wait. [any-thread]

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <utility>

namespace shoal::base {

class Alarm {
 public:
  using Clock = std::chrono::steady_clock;

  void ring() { raise(has_rung_); }
  // Ends the current or next wait as if its deadline had passed.
  void interrupt() { raise(is_interrupted_); }
  // Ends the current wait and all later ones.
  void stop() { raise(is_stopping_); }
  bool is_stopping() const {
    const std::lock_guard lock(mutex_);
    return is_stopping_;
  }

  // Returns true if the alarm has rung since the previous wait.
  bool wait_until(Clock::time_point deadline) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, deadline, [this] { return is_stopping_ || has_rung_ || is_interrupted_; });
    is_interrupted_ = false;
    return std::exchange(has_rung_, false);
  }
  void wait(std::int64_t at_most_ms) { wait_until(Clock::now() + std::chrono::milliseconds(at_most_ms)); }
  // Waits for `stop` only, and returns true if it has been called.
  bool stops_within(Clock::duration timeout) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, timeout, [this] { return is_stopping_; });
  }

 private:
  void raise(bool& flag) {
    {
      const std::lock_guard lock(mutex_);
      flag = true;
    }
    changed_.notify_all();
  }

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool has_rung_ = false;
  bool is_interrupted_ = false;
  bool is_stopping_ = false;
};

}  // namespace shoal::base
