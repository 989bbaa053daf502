#pragma once
// Asks: the questions of one coordinator to strategies. The built-in one answers at once. A module's gets a
// StrategyAsk, and every answer is checked.
//
// Bounds: one ask of each strategy is under way.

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

  // No two attempts give one AskId.
  Asks(const CoordinatorState& known, Attempt attempt) : known_(known), last_id_(attempt.value << 32U) {}

  bool is_free(const Choice& choice) const { return !under_way_.contains(choice.strategy); }
  // `done` is called once, here or by `finish`. Requires: `is_free`; the choice is no `with:`.
  void ask(const Choice& choice, AllocationView view, Now now, Done done);
  void answered(AskId id, AllocationAnswer answer);
  // Ends the asks that are answered or overdue. True if there was one.
  bool finish(Now now);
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
  std::map<std::string, UnderWay> under_way_;  // by strategy
};

}  // namespace shoal::sharding
