#pragma once
// StrategyAsks: carries offers, asks and answers between `sharding::Sharding` and the strategies of this
// host's modules. It logs and counts the answers that were dropped. It has no thread and no clock.

#include <cstdint>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/sharding_view.hpp"
#include "host/strategies/strategies.hpp"

namespace shoal::host_sharding {

class StrategyAsks {
 public:
  // Null: this host offers none, so it is asked for none.
  StrategyAsks(strategies::Strategies* strategies, std::int64_t timeout_ms)
      : strategies_(strategies), timeout_ms_(timeout_ms) {}

  // Before a step: tells which strategies there are, and what they have answered.
  void poll(sharding::Sharding& sharding);
  // After a step. The asks are moved out.
  void carry_out(sharding::Outputs& outputs);

  const ShardingView::StrategyFailures& failures() const { return failures_; }

 private:
  strategies::Strategies* strategies_;
  std::int64_t timeout_ms_;
  std::vector<sharding::StrategyOffer> offered_;
  ShardingView::StrategyFailures failures_;
};

}  // namespace shoal::host_sharding
