#pragma once
// Throttle: decides where a shard that has a home should move, and whether it may move now. The planner acts
// on the result, and explanations report it.
//
// An instance lives for one review or one request.

#include <cstdint>
#include <string>

#include "cluster/sharding/allocation/targets.hpp"

namespace shoal::sharding {

// Where a pin or the target places a shard.
struct DesiredMove {
  // Returns a human-readable reason, which may be empty.
  std::string reason(const Target& target, std::uint32_t shard) const;

  Uid member;  // 0: neither has a preference
  Cause cause = Cause::balance;
  bool is_with_anchor = false;  // the anchor's shard leaves the same host in this review
};

class Throttle {
 public:
  Throttle(const CoordinatorState& known, Now now);

  DesiredMove desired(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard) const;
  // Returns why the type is not being rebalanced now, or an empty string if it may be.
  const std::string& brake(TypeNumber type) const;
  // Returns what delays the move, or an empty string. Requires: the shard has a home other than the desired
  // one.
  const std::string& waits_for(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                               const DesiredMove& desired) const;
  // Counts a move that has been started.
  void count(const DesiredMove& desired) { free_moves_ -= desired.is_with_anchor ? 0 : 1; }

 private:
  const CoordinatorState& known_;
  Now now_;
  std::string unsettled_;  // describes the membership change in progress
  std::int64_t free_moves_;
};

// Whether the shard is in a move that `moves_max` limits, and its new home has not opened it yet.
bool is_under_way(const CoordinatorState& known, ShardKey key, const Home& home);

}  // namespace shoal::sharding
