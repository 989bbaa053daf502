#include "host/sharding/strategy_asks.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace shoal::host_sharding {

void StrategyAsks::poll(sharding::Sharding& sharding) {
  if (strategies_ == nullptr) return;
  if (std::vector<sharding::StrategyOffer> offers = strategies_->offers(); offers != offered_) {
    offered_ = std::move(offers);
    sharding.offer_strategies(offered_);
  }
  for (strategies::Answered& each : strategies_->take_answers())
    sharding.answered(each.ask, std::move(each.answer));
}

void StrategyAsks::carry_out(sharding::Outputs& outputs) {
  for (sharding::StrategyAsk& ask : outputs.asks) {
    if (strategies_ != nullptr) strategies_->ask(std::move(ask), timeout_ms_);
  }
  for (const sharding::StrategyFailure& failure : outputs.failures) {
    spdlog::warn(
        "sharding: discarded the plan of strategy {} for type {}, so its shards do not move: {}; see 'shoal "
        "strategy list'",
        failure.strategy, failure.type, failure.text);
    ++failures_[{failure.type, failure.strategy, failure.fault}];
  }
}

}  // namespace shoal::host_sharding
