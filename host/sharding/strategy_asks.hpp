#pragma once
// StrategyAsks connects `sharding::Sharding` to the shard allocation strategies of this host's modules. It
// announces the available strategies, passes the coordinator's requests to them, and returns their plans
// (proposed shard moves). It logs and counts the plans that the coordinator discards. It has no thread and no
// clock.

#include <cstdint>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/sharding_view.hpp"
#include "host/strategies/strategies.hpp"

namespace shoal::host_sharding {

class StrategyAsks {
 public:
  // If `strategies` is null, this host announces no strategies and receives no plan requests.
  StrategyAsks(strategies::Strategies* strategies, std::int64_t timeout_ms)
      : strategies_(strategies), timeout_ms_(timeout_ms) {}

  // Reports the available strategies and their answers to `sharding`. Call it before each step.
  void poll(sharding::Sharding& sharding);
  // Moves the plan requests from `outputs` to the strategies. Call it after each step.
  void carry_out(sharding::Outputs& outputs);

  const ShardingView::StrategyFailures& failures() const { return failures_; }

 private:
  strategies::Strategies* strategies_;
  std::int64_t timeout_ms_;
  std::vector<sharding::StrategyOffer> offered_;
  ShardingView::StrategyFailures failures_;
};

}  // namespace shoal::host_sharding
