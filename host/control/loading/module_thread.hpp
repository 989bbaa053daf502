#pragma once
// ModuleThread runs the thread that initializes and destroys modules and copies their files, one job at a
// time. A module whose `init` hangs delays only the jobs that are queued behind it.
//
// All functions except `current` run on the control thread. [control]

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace shoal::control {

class ModuleThread {
 public:
  using Clock = std::chrono::steady_clock;
  // A job returns a completion, which `poll` runs before the next job starts.
  using Completion = std::function<void()>;
  using Job = std::function<Completion()>;

  // The module thread calls `wake` when `poll` has a completion to run.
  explicit ModuleThread(std::function<void()> wake);
  // Waits for the job in progress, and drops the queued jobs.
  ~ModuleThread();
  ModuleThread(const ModuleThread&) = delete;
  ModuleThread& operator=(const ModuleThread&) = delete;

  // `path` is the module file that the job loads, or empty for other work. The queue has no limit, so callers
  // must bound the number of jobs.
  void put(std::string path, Job job);
  // The number of jobs that have not completed.
  std::size_t job_count() const { return job_count_; }

  // Runs a pending completion. Call it periodically.
  void poll();

  struct Current {
    std::string path;
    Clock::time_point since;
  };
  // The module that is being loaded, if any. [any-thread]
  std::optional<Current> current() const;

 private:
  struct Queued {
    std::string path;
    Job job;
  };

  void run();

  const std::function<void()> wake_;
  std::size_t job_count_ = 0;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Queued> waiting_;
  std::optional<Current> current_;
  std::optional<Completion> completion_;
  bool is_ending_ = false;
  std::thread thread_;  // declared last, because the thread uses the other members
};

}  // namespace shoal::control
