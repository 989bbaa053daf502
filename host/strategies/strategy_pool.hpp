#pragma once
// StrategyPool runs one thread and one child process for each shard allocation strategy that a host has
// loaded.
//
// The host's composition root owns the pool, which outlives the sharding thread. Only the destructor blocks,
// while it kills the processes. There are at most `sharding::strategies_max` strategies, with one request
// each. [any-thread]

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
  // `wake` is called when answers are available or the result of `offers` has changed.
  explicit StrategyPool(std::function<void()> wake, ProcessOptions options = {});
  ~StrategyPool() override;
  StrategyPool(const StrategyPool&) = delete;
  StrategyPool& operator=(const StrategyPool&) = delete;

  // Sets the strategies to run. A new version of a strategy takes over the old version's pending request.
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
  std::map<std::string, Running> running_;  // keyed by strategy name
  // Replaced threads, until `follow` finds that they have ended.
  std::vector<std::unique_ptr<StrategyThread>> retired_;
  std::vector<Answered> unanswerable_;  // the answers to requests for unknown strategies
};

}  // namespace shoal::strategies
