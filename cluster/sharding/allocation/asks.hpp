#pragma once
// Asks manages the coordinator's calls to shard allocation strategies. The built-in strategy answers
// synchronously. A module's strategy is called through a StrategyAsk in the Outputs. Every answer is
// validated.
//
// At most one call is in flight per strategy.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/coordinator_state.hpp"
#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

class Asks {
 public:
  using Done = std::function<void(const AllocationView& view, AllocationAnswer answer, Now now)>;

  // `attempt` goes into the AskIds, so that they stay unique if this host becomes coordinator again.
  Asks(const CoordinatorState& known, Attempt attempt) : known_(known), last_id_(attempt.value << 32U) {}

  bool is_free(const Choice& choice) const { return !under_way_.contains(choice.strategy); }
  // Calls the strategy with the input `view`. `done` is called once, either here or by `finish`.
  // Requires: `is_free(choice)`, and the choice is not a co-location (`with:TYPE`).
  void ask(const Choice& choice, AllocationView view, Now now, Done done);
  // Stores a strategy's answer until the next `finish`.
  void answered(AskId id, AllocationAnswer answer);
  // Completes the calls that were answered or have timed out. Returns true if there was such a call.
  bool finish(Now now);
  // Appends the calls that have not been issued yet to `outputs.asks`.
  void send(Outputs& outputs);
  std::int64_t wakeup_ms() const;

 private:
  struct UnderWay {
    StrategyAsk ask;
    std::int64_t deadline_ms = 0;
    Done done;
    bool is_sent = false;
    std::optional<AllocationAnswer> answer{};
  };

  const CoordinatorState& known_;
  std::uint64_t last_id_;
  std::map<std::string, UnderWay> under_way_;  // keyed by strategy name
};

}  // namespace shoal::sharding
