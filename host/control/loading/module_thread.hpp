#pragma once
// ModuleThread: the thread on which modules begin and end, and their files are copied, one job after the
// other. A module whose `init` does not return delays the jobs behind it, and nothing else.
//
// All functions but `current` are for one thread. [control]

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
  // A job gives its completion, which `look` runs before the next job begins.
  using Completion = std::function<void()>;
  using Job = std::function<Completion()>;

  // `wake` is called on this thread when `look` has something to do.
  explicit ModuleThread(std::function<void()> wake);
  // Waits for the job in progress, and drops the others.
  ~ModuleThread();
  ModuleThread(const ModuleThread&) = delete;
  ModuleThread& operator=(const ModuleThread&) = delete;

  // `path` names the module file that the job loads; it is empty for other work. The callers bound the queue.
  void put(std::string path, Job job);
  // The jobs that have not completed.
  std::size_t job_count() const { return job_count_; }

  // To be called repeatedly.
  void look();

  struct Current {
    std::string path;
    Clock::time_point since;
  };
  // The module that is about to begin; none: there is no such. [any-thread]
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
  std::thread thread_;  // last: it uses the others
};

}  // namespace shoal::control
