#pragma once
// Throttle: where a shard that has a home is to go, and whether it may go now. The planner acts on this, and
// an explanation shows it.
//
// It lives for one review or one request.

#include <cstdint>
#include <string>

#include "cluster/sharding/allocation/targets.hpp"

namespace shoal::sharding {

// Where a pin or the goal wants a shard.
struct DesiredMove {
  // For people; it may be empty.
  std::string reason(const Target& target, std::uint32_t shard) const;

  Uid member;  // 0: neither says anything
  Cause cause = Cause::balance;
  bool is_with_anchor = false;  // its leader's shard leaves the same host in this review
};

class Throttle {
 public:
  Throttle(const CoordinatorState& known, Now now);

  DesiredMove desired(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard) const;
  // Why no shard of the type moves for balance now. Empty: they may.
  const std::string& brake(TypeNumber type) const;
  // Empty: it may move now. Requires: the shard needs no home, and is not where it is wished.
  const std::string& waits_for(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                               const DesiredMove& desired) const;
  // One more move is under way.
  void count(const DesiredMove& desired) { free_moves_ -= desired.is_with_anchor ? 0 : 1; }

 private:
  const CoordinatorState& known_;
  Now now_;
  std::string unsettled_;  // how the members are changing
  std::int64_t free_moves_;
};

// The shard is in a move that `moves_max` bounds: its new home has yet to open it.
bool is_under_way(const CoordinatorState& known, ShardKey key, const Home& home);

}  // namespace shoal::sharding
