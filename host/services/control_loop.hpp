#pragma once
// ControlLoop is the event loop of the host's control thread. It waits for signals and for tasks from other
// threads.
//
// The constructor blocks SIGTERM, SIGINT and SIGHUP for the whole process, and so must run before any thread
// starts. SIGTERM and SIGINT end `run_until`, and SIGHUP runs the `on_hangup` task. Tasks run in order on the
// thread that calls `run_until`. At most `tasks_max` tasks are queued.

#include <chrono>
#include <deque>
#include <functional>
#include <mutex>
#include <utility>

#include "shoal/base/result.hpp"

namespace shoal::control {

class ControlLoop {
 public:
  static constexpr std::size_t tasks_max = 1'024;

  ControlLoop();
  ~ControlLoop();
  ControlLoop(const ControlLoop&) = delete;
  ControlLoop& operator=(const ControlLoop&) = delete;

  // Returns false if the queue is full. [any-thread]
  bool put(std::function<void()> task);

  // Sets the task that SIGHUP runs. The task may be empty. [control]
  void on_hangup(std::function<void()> task) { on_hangup_ = std::move(task); }

  enum class End { signal, condition, deadline };
  // Runs tasks until a stop signal arrives, `condition` is true or the deadline passes. The condition is
  // checked after each wake-up and every 50 ms. [control]
  End run_until(const std::function<bool()>& condition, std::chrono::steady_clock::time_point deadline);

 private:
  void run_tasks();
  bool take_signal();

  std::mutex mutex_;
  std::deque<std::function<void()>> tasks_;
  std::function<void()> on_hangup_;
  int signal_fd_;
  int wake_fd_;
};

}  // namespace shoal::control
