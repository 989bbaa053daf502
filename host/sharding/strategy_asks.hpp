#pragma once
// StrategyAsks: carries offers, plan requests and plans between `sharding::Sharding` and the strategies of
// this host's modules. It logs and counts discarded plans. It has no thread and no clock.

#include <cstdint>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/sharding_view.hpp"
#include "host/strategies/strategies.hpp"

namespace shoal::host_sharding {

class StrategyAsks {
 public:
  // If `strategies` is null, this host offers none and gets no requests.
  StrategyAsks(strategies::Strategies* strategies, std::int64_t timeout_ms)
      : strategies_(strategies), timeout_ms_(timeout_ms) {}

  // Call it before a step: it reports the available strategies and their answers.
  void poll(sharding::Sharding& sharding);
  // Call it after a step: it moves the requests out of `outputs`.
  void carry_out(sharding::Outputs& outputs);

  const ShardingView::StrategyFailures& failures() const { return failures_; }

 private:
  strategies::Strategies* strategies_;
  std::int64_t timeout_ms_;
  std::vector<sharding::StrategyOffer> offered_;
  ShardingView::StrategyFailures failures_;
};

}  // namespace shoal::host_sharding
