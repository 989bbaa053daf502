#include "host/strategies/strategy_pool.hpp"

#include <utility>

namespace shoal::strategies {

StrategyPool::StrategyPool(std::function<void()> wake, ProcessOptions options)
    : wake_(std::move(wake)), options_(std::move(options)) {}

// All threads are told to stop first, so that they stop in parallel.
StrategyPool::~StrategyPool() {
  for (const auto& [name, running] : running_) running.thread->retire();
}

void StrategyPool::follow(const std::vector<modules::Strategy>& loaded) {
  const std::lock_guard lock(mutex_);
  std::erase_if(retired_, [](const auto& thread) { return thread->has_ended(); });
  std::map<std::string, Running> before = std::exchange(running_, {});
  for (const modules::Strategy& strategy : loaded) {
    const auto found = before.find(strategy.name);
    if (found != before.end() && found->second.generation == strategy.generation) {
      running_.insert(before.extract(found));
    } else {
      running_[strategy.name] = {strategy.generation, strategy.version,
                                 std::make_unique<StrategyThread>(strategy, options_, wake_)};
    }
  }
  for (auto& [name, replaced] : before) {
    if (auto job = replaced.thread->retire()) give(std::move(job));
    retired_.push_back(std::move(replaced.thread));
  }
  wake_();
}

std::vector<sharding::StrategyOffer> StrategyPool::offers() const {
  const std::lock_guard lock(mutex_);
  std::vector<sharding::StrategyOffer> offers;
  for (const auto& [name, running] : running_) offers.push_back({name, running.version});
  return offers;
}

void StrategyPool::ask(sharding::StrategyAsk ask, std::int64_t timeout_ms) {
  const std::lock_guard lock(mutex_);
  give(std::make_shared<const StrategyThread::Job>(StrategyThread::Job{std::move(ask), timeout_ms}));
}

std::vector<Answered> StrategyPool::take_answers() {
  const std::lock_guard lock(mutex_);
  std::vector<Answered> answers = std::exchange(unanswerable_, {});
  for (const auto& [name, running] : running_) {
    if (auto answered = running.thread->take_answer()) answers.push_back(std::move(*answered));
  }
  return answers;
}

// Requires: the mutex is held.
void StrategyPool::give(std::shared_ptr<const StrategyThread::Job> job) {
  const auto found = running_.find(job->ask.choice.strategy);
  if (found != running_.end()) return found->second.thread->ask(std::move(job));
  unanswerable_.push_back(
      {job->ask.id,
       AllocationAnswer::dropped(AllocationFault::missing,
                                 "no module on the coordinator's host provides it: load one there")});
  wake_();
}

}  // namespace shoal::strategies
