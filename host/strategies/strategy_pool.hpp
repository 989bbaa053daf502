#pragma once
// StrategyPool: a thread and a process for each strategy that a host has loaded.
//
// Made and owned by the composition root; it outlives the thread of sharding. Only the destructor waits: it
// kills the processes. Bounds: `sharding::strategies_max`, one ask for each. [any-thread]

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "host/strategies/strategy_thread.hpp"

namespace shoal::strategies {

class StrategyPool final : public Strategies {
 public:
  // `wake` is called when there are answers, or other offers.
  explicit StrategyPool(std::function<void()> wake, ProcessOptions options = {});
  ~StrategyPool() override;
  StrategyPool(const StrategyPool&) = delete;
  StrategyPool& operator=(const StrategyPool&) = delete;

  // These run from now on. A new version gets the ask that the old one has not answered.
  void follow(const std::vector<modules::Strategy>& loaded);

  std::vector<sharding::StrategyOffer> offers() const override;
  void ask(sharding::StrategyAsk ask, std::int64_t timeout_ms) override;
  std::vector<Answered> take_answers() override;

 private:
  struct Running {
    modules::GenerationNumber generation;
    std::string version;
    std::unique_ptr<StrategyThread> thread;
  };

  void give(std::shared_ptr<const StrategyThread::Job> job);

  const std::function<void()> wake_;
  const ProcessOptions options_;
  mutable std::mutex mutex_;
  std::map<std::string, Running> running_;                // by name
  std::vector<std::unique_ptr<StrategyThread>> retired_;  // until a `follow` finds that they have ended
  std::vector<Answered> unanswerable_;                    // asks for strategies that are not here
};

}  // namespace shoal::strategies
