#pragma once
// An Alarm wakes one waiting thread. A ring while that thread is busy ends its next wait. [any-thread]

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

namespace shoal::host_sharding {

class Alarm {
 public:
  void ring() {
    {
      const std::lock_guard lock(mutex_);
      has_rung_ = true;
    }
    rung_.notify_one();
  }
  void wait(std::int64_t at_most_ms) {
    std::unique_lock lock(mutex_);
    rung_.wait_for(lock, std::chrono::milliseconds(at_most_ms), [this] { return has_rung_; });
    has_rung_ = false;
  }

 private:
  std::mutex mutex_;
  std::condition_variable rung_;
  bool has_rung_ = false;
};

}  // namespace shoal::host_sharding
