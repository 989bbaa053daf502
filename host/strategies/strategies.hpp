#pragma once
// Strategies is the interface through which sharding uses the shard allocation strategies of a host's
// modules. No call blocks. [sharding]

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

  // Returns the available strategies, sorted by name.
  virtual std::vector<sharding::StrategyOffer> offers() const = 0;
  // Each request gets one answer, unless another request for the same strategy supersedes the request before
  // its answer is taken.
  virtual void ask(sharding::StrategyAsk ask, std::int64_t timeout_ms) = 0;
  virtual std::vector<Answered> take_answers() = 0;
};

}  // namespace shoal::strategies
