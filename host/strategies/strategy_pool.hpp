#pragma once
// StrategyPool: runs one thread and one process for each strategy that a host has loaded.
//
// The composition root owns it, and it outlives the sharding thread. Only the destructor blocks: it kills the
// processes. Bounds: `sharding::strategies_max` strategies, with one request each. [any-thread]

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
  // `wake` is called when answers are available or the offers have changed.
  explicit StrategyPool(std::function<void()> wake, ProcessOptions options = {});
  ~StrategyPool() override;
  StrategyPool(const StrategyPool&) = delete;
  StrategyPool& operator=(const StrategyPool&) = delete;

  // Sets the strategies to run. A new version takes over the old version's pending request.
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
  std::vector<std::unique_ptr<StrategyThread>> retired_;  // until `follow` finds that they have ended
  std::vector<Answered> unanswerable_;                    // for requests to unknown strategies
};

}  // namespace shoal::strategies
