#pragma once
// Strategies: those of a host's modules, as its part in sharding sees them. No call waits. [sharding]

#include <cstdint>
#include <vector>

#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::strategies {

struct Answered {
  sharding::AskId ask;
  AllocationAnswer answer;
};

class Strategies {
 public:
  virtual ~Strategies() = default;

  // Ascending names.
  virtual std::vector<sharding::StrategyOffer> offers() const = 0;
  // Each ask gets one answer, unless its strategy gets another ask before that is taken.
  virtual void ask(sharding::StrategyAsk ask, std::int64_t timeout_ms) = 0;
  virtual std::vector<Answered> take_answers() = 0;
};

}  // namespace shoal::strategies
