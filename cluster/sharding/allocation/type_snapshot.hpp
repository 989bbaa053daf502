#pragma once
// TypeSnapshot: the shards of one type at one moment: which need a new home, and which a strategy must not
// move.
//
// An instance lives for one review or one request.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "cluster/sharding/allocation/candidates.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::sharding {

// Why a shard is fixed in a strategy's view. If several reasons apply, the first one is used.
enum class Hold : std::uint8_t {
  none,
  pinned,        // to a candidate
  away,          // it stays on a host that is not a candidate
  placed,        // in cooldown after a manual move
  moving,        // it is not open yet
  cooling_down,  // in cooldown after a rebalance
  restricted,    // only some candidates are eligible for it
};

// Whether the shard was moved less than `cooldown_ms` ago, manually or by a rebalance among these candidates.
inline bool is_in_cooldown(const Home& home, const Candidates& candidates, Now now) {
  return now.wall_ms < home.cooldown_until_ms &&
         (home.cooldown_members == 0 || home.cooldown_members == candidates.digest());
}

class TypeSnapshot {
 public:
  struct Shard {
    // A shard whose claim was refused gets a new decision for the same home.
    bool needs_home() const { return cause && cause != Cause::claim_refused; }

    std::optional<Cause> cause;  // why it needs a new decision now
    Hold hold = Hold::none;
    std::uint32_t state_version = 0;
    std::uint32_t owner = no_member;  // an index into the candidates
    Uid pin;                          // the candidate that it is pinned to
  };

  // Requires: the table has the type.
  TypeSnapshot(const CoordinatorState& known, TypeNumber number, Now now, const WhatIf& what_if = {});

  TypeNumber number() const { return number_; }
  const HomeTable::Type& type() const { return type_; }
  const Candidates& candidates() const { return candidates_; }
  const std::vector<Shard>& shards() const { return shards_; }
  bool has(Hold hold) const;

  // Returns a view with members, homes and fixed shards, but no loads. A shard that needs a home and has only
  // some eligible candidates is already assigned. Requires: there is a candidate.
  AllocationView view() const;

 private:
  void find_pins();
  const LocalShard* next_reported(std::uint32_t candidate, ShardKey key);
  void inspect(std::uint32_t shard, Now now, const WhatIf& what_if);
  std::optional<Cause> cause_to_leave(const Home& home) const;

  const CoordinatorState& known_;
  TypeNumber number_;
  const HomeTable::Type& type_;
  Candidates candidates_;
  std::vector<Shard> shards_;
  std::vector<std::span<const LocalShard>> unread_;  // the remainder of each candidate's report
};

}  // namespace shoal::sharding
