#pragma once
// Throttle decides where a shard that already has a home (a host) should move, and whether the shard may move
// now. The Planner acts on the result, and `explain` reports it to operators.
//
// An instance lives for one admin request or one review (one decision pass of the coordinator).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/sharding/allocation/targets.hpp"

namespace shoal::sharding {

// Where a shard should be, according to an operator's pin, its readers, or else the strategy's Target.
struct DesiredMove {
  // Returns a human-readable reason, which may be empty.
  std::string reason(const Target& target, std::uint32_t shard) const;

  Uid member;  // 0 if neither a pin nor the target names a host
  Cause cause = Cause::balance;
  bool is_with_anchor = false;  // the shard with which this one is co-located leaves the same host now
  std::string_view group{};     // for Cause::group
  std::optional<std::string_view> text{};  // replaces the target's reason
};

class Throttle {
 public:
  Throttle(const CoordinatorState& known, Now now);

  DesiredMove desired(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard) const;
  // Returns why the type is not being rebalanced now, or an empty string if rebalancing is allowed.
  const std::string& brake(TypeNumber type) const;
  // Returns what delays the move, or an empty string. Requires: the shard has a home other than the desired
  // home.
  const std::string& waits_for(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                               const DesiredMove& desired) const;
  // Whether the type may be rebalanced now, or as soon as new members have joined and `quiet_ms` has passed.
  bool rebalances_soon(TypeNumber type) const;
  // Counts a move that has been started.
  void count(const DesiredMove& desired) {
    free_moves_ -= desired.is_with_anchor || desired.cause == Cause::group ? 0 : 1;
  }

 private:
  const CoordinatorState& known_;
  Now now_;
  std::string unsettled_;  // describes the membership change in progress
  std::int64_t free_moves_;
};

// Whether the shard is in a move that counts against `moves_max`, and is warming up or not open yet.
bool is_under_way(const CoordinatorState& known, ShardKey key, const Home& home);

}  // namespace shoal::sharding
