#pragma once
// StrategyThread: keeps the process of one version of one strategy running, and waits for it, so that no
// other thread has to. It holds one ask, until its answer is taken. Only the destructor waits. [any-thread]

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

  // A process that still works on the job before is killed.
  void ask(std::shared_ptr<const Job> job);
  std::optional<Answered> take_answer();
  // The process is killed, and the thread ends. Gives the job back whose answer was not taken; null: none.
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
  std::optional<AllocationAnswer> answer_;  // to it
  std::atomic<bool> is_retired_{false};
  std::atomic<bool> has_ended_{false};
  std::thread thread_;  // last: it uses the others
};

}  // namespace shoal::strategies
