#pragma once
// StopGuard: a watchdog for shutdown steps that cannot be interrupted, so that only exiting the process can
// bound them. Examples are joining threads, destroying library handles, and a module's `init` that is running
// when a stop signal arrives.
//
// One thread creates it, calls `enter` and destroys it. `on_late` runs at most once, on the guard's own
// thread.

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace shoal::process {

class StopGuard {
 public:
  using OnLate = std::function<void(const std::string& step)>;
  enum class From {
    now,     // the timeout starts immediately
    signal,  // it starts when a SIGINT or SIGTERM stays pending; all threads must block both
  };

  // `on_late` receives the step that is in progress when the timeout expires.
  StopGuard(std::chrono::milliseconds timeout, OnLate on_late, From from = From::now);
  // Disarms the guard.
  ~StopGuard();
  StopGuard(const StopGuard&) = delete;
  StopGuard& operator=(const StopGuard&) = delete;

  void enter(std::string step);

 private:
  void watch(std::chrono::milliseconds timeout, From from);

  OnLate on_late_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string step_;
  bool over_ = false;
  std::thread thread_;  // last: it uses the others
};

}  // namespace shoal::process
