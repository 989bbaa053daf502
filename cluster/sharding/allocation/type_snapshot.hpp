#pragma once
// TypeSnapshot classifies the shards of one entity type at one moment: which shards need a new home (host),
// and which shards the allocation strategy must not move. A candidate is a member that is eligible for the
// type's shards.
//
// An instance lives for one admin request or one review (one decision pass of the coordinator).

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/sharding/allocation/candidates.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::sharding {

// Says why the strategy must not move a shard. If several reasons apply, the first reason is used.
enum class Hold : std::uint8_t {
  none,
  pinned,        // an operator or a consumer group has pinned the shard to a candidate
  away,          // the shard's host is not a candidate, but the shard cannot be taken from it now
  placed,        // the shard is in its cooldown after a manual move
  unassigned,    // the type follows a consumer group, in which no candidate has the shard's partition
  moving,        // the shard is not open yet, or has a `destination`
  stalled,       // the shard makes no progress, and might not on another host either
  cooling_down,  // the shard is in its cooldown after a rebalance
  restricted,    // only some candidates are eligible for the shard
};

// Whether the shard is in its cooldown: the time after a move (`cooldown_ms`) in which it is not moved again.
// The cooldown after a rebalance can end early, but that after a manual move cannot.
inline bool is_in_cooldown(const Home& home, const Candidates& candidates, Now now) {
  return now.wall_ms < home.cooldown_until_ms &&
         (home.cooldown_members == 0 || home.cooldown_members == candidates.cooldown_key());
}

class TypeSnapshot {
 public:
  struct Shard {
    // Whether a host must be chosen. If the journal has rejected a shard's assignment as outdated, the shard
    // is only assigned to the same host again, under a higher number.
    bool needs_home() const { return cause && cause != Cause::claim_refused; }

    std::optional<Cause> cause;  // why the shard needs a new assignment now, if it does
    Hold hold = Hold::none;
    std::uint32_t state_version = 0;
    std::uint32_t owner = no_member;  // an index into the candidates
    Uid pin;                          // the candidate that the shard is pinned to
    // Unless the shard is pinned, the candidate that gets it regardless of the strategy: the destination of
    // its warm-up or, if it needs a home, its best reader.
    Uid destination;
  };

  // Requires: the table has the type.
  TypeSnapshot(const CoordinatorState& known, TypeNumber number, Now now, const WhatIf& what_if = {});

  TypeNumber number() const { return number_; }
  const HomeTable::Type& type() const { return type_; }
  const Candidates& candidates() const { return candidates_; }
  const std::vector<Shard>& shards() const { return shards_; }
  bool has(Hold hold) const;
  // The consumer group whose assignment takes the place of the type's pins, or an empty string.
  std::string_view group() const { return group_; }

  // Returns the strategy's input, with members, homes and fixed shards, but without loads. If a shard needs a
  // home and only some candidates are eligible for it, the result already assigns that shard.
  // Requires: there is a candidate.
  AllocationView view() const;

 private:
  void find_assignments();
  void find_pins();
  const LocalShard* next_reported(std::uint32_t candidate, ShardKey key);
  void inspect(std::uint32_t shard, Now now, const WhatIf& what_if);
  void choose_readers(Now now);
  bool keeps_warming_up(ShardKey key, Now now) const;
  // Returns the candidates that read ahead in the shard's log and know their lag, with their reports.
  std::vector<std::pair<std::uint32_t, const LocalReader*>> readers_of(std::uint32_t shard) const;
  std::optional<Cause> cause_to_leave(const Home& home, const LocalShard* there) const;
  std::optional<Cause> cause_to_leave_stalled(Uid member, const LocalShard* there) const;

  const CoordinatorState& known_;
  TypeNumber number_;
  const HomeTable::Type& type_;
  Candidates candidates_;
  std::vector<Shard> shards_;
  std::string_view group_;
  // The part of each candidate's report that is not read yet.
  std::vector<std::span<const LocalShard>> unread_;
};

}  // namespace shoal::sharding
