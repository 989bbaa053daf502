#pragma once
// FlushPacer lets all shards share the flushes of the state store. It calls `flush` on a thread of its own as
// soon as one is requested, but at most once per interval. The class is thread-safe.

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>
#include <utility>

namespace shoal::journal {

class FlushPacer {
 public:
  // If `flush` returns false, it is called again after the interval.
  FlushPacer(std::chrono::milliseconds interval, std::function<bool()> flush)
      : thread_([this, interval, flush = std::move(flush)](const std::stop_token& stop) {
          std::unique_lock lock(mutex_);
          while (requested_.wait(lock, stop, [this] { return is_due_; }) && !stop.stop_requested()) {
            is_due_ = false;
            lock.unlock();
            if (!flush()) request();
            lock.lock();
            requested_.wait_for(lock, stop, interval, [] { return false; });
          }
        }) {}

  void request() {
    const std::lock_guard lock(mutex_);
    if (!std::exchange(is_due_, true)) requested_.notify_one();
  }

 private:
  std::mutex mutex_;
  std::condition_variable_any requested_;
  bool is_due_ = false;
  std::jthread thread_;
};

}  // namespace shoal::journal
