#pragma once
// StrategyThread keeps the child process of one version of a shard allocation strategy running. It makes the
// blocking calls to that process, so that no other thread blocks. It holds one request until the request's
// answer is taken. Only the destructor blocks. [any-thread]

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "host/strategies/strategies.hpp"
#include "host/strategies/strategy_process.hpp"

namespace shoal::strategies {

class StrategyThread {
 public:
  struct Job {
    sharding::StrategyAsk ask;
    std::int64_t timeout_ms = 0;
  };

  // `wake` is called when there is an answer to take.
  StrategyThread(const modules::Strategy& strategy, const ProcessOptions& options,
                 std::function<void()> wake);
  ~StrategyThread();
  StrategyThread(const StrategyThread&) = delete;
  StrategyThread& operator=(const StrategyThread&) = delete;

  // Submits a job. A process that is still working on the previous job is killed.
  void ask(std::shared_ptr<const Job> job);
  std::optional<Answered> take_answer();
  // Kills the process and ends the thread. Returns the job whose answer was not taken, or null.
  std::shared_ptr<const Job> retire();
  bool has_ended() const { return has_ended_; }

 private:
  void run(StrategyProcess& process);
  std::shared_ptr<const Job> await_job();
  bool holds(const std::shared_ptr<const Job>& job) const;
  void finish(const std::shared_ptr<const Job>& job, AllocationAnswer answer);

  const std::function<void()> wake_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const Job> job_;
  std::optional<AllocationAnswer> answer_;  // the answer to `job_`
  std::atomic<bool> is_retired_{false};
  std::atomic<bool> has_ended_{false};
  std::thread thread_;  // declared last, because the thread uses the other fields
};

}  // namespace shoal::strategies
