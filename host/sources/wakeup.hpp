#pragma once
// Wakeup lets any thread interrupt the waits of the [sources] thread, either because there is new work or
// because the host is stopping.

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <utility>

namespace shoal::sources {

class Wakeup {
 public:
  using Clock = std::chrono::steady_clock;

  void wake() { raise(is_woken_); }
  // Ends the current or next `wait_until` as if its deadline had passed.
  void interrupt() { raise(is_interrupted_); }
  void stop() { raise(is_stopping_); }
  bool is_stopping() const {
    const std::lock_guard lock(mutex_);
    return is_stopping_;
  }

  // Waits for `wake` or `stop`. Returns true if `wake` has been called since the previous wait. [sources]
  bool wait_until(Clock::time_point deadline) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, deadline, [this] { return is_stopping_ || is_woken_ || is_interrupted_; });
    is_interrupted_ = false;
    return std::exchange(is_woken_, false);
  }
  // Waits for `stop` only, and returns true if it has been called. [sources]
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
  bool is_woken_ = false;
  bool is_interrupted_ = false;
  bool is_stopping_ = false;
};

}  // namespace shoal::sources
