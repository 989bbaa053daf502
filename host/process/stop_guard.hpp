#pragma once
// StopGuard is a watchdog for shutdown steps that cannot be interrupted, so that only exiting the process can
// limit their duration. Examples are joining threads, destroying library handles, and a module's `init` that
// is running when a stop signal arrives.
//
// One thread creates the guard, calls `enter` and destroys the guard. `on_late` runs at most once, on the
// guard's own thread.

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
    signal,  // the timeout starts when a SIGINT or SIGTERM is pending; all threads must block both
  };

  // `on_late` receives the step that is in progress when the timeout expires.
  StopGuard(std::chrono::milliseconds timeout, OnLate on_late, From from = From::now);
  // Disarms the guard.
  ~StopGuard();
  StopGuard(const StopGuard&) = delete;
  StopGuard& operator=(const StopGuard&) = delete;

  // Names the step that begins now, for `on_late`.
  void enter(std::string step);

 private:
  void watch(std::chrono::milliseconds timeout, From from);

  OnLate on_late_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string step_;
  bool over_ = false;
  std::thread thread_;  // declared last, because the thread uses the other fields
};

}  // namespace shoal::process
