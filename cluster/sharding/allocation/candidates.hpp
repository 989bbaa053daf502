#pragma once
// Candidates lists the members that are currently eligible for the shards of one entity type. A candidate is
// up and reachable, has the type's role, and offers the type with the cluster's shard count, durability and
// partitioner. A member with a broken journal is a candidate for a durable type only if no healthy member can
// replace it. The same holds, for all types, for a member that has stalled, is sidelined by a broken link, or
// has a skewed clock, for one that the type keeps crashing, and for one that has none of the shards and is
// waiting for a replica.
//
// A shard needs a candidate whose module can read the state format version in the shard's log. If no member
// can read that version, the members with the newest module are eligible, and they suspend the entities whose
// state they cannot read. This fallback does not apply while an unreachable member that can read the version
// has not been downed yet. The shard's messages then wait for that member instead of becoming dead letters.
//
// An instance lives for one admin request or one review (one decision pass of the coordinator).

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "cluster/sharding/allocation/coordinator_state.hpp"

namespace shoal::sharding {

// The hypothetical membership changes that an operator wants to simulate in a dry run.
struct WhatIf {
  std::uint32_t joining = 0;  // how many hosts join, each modelled on the youngest candidate
  std::vector<Uid> leaving{};
  bool lifts_cooldowns = false;  // as applying a plan does: see Candidates::cooldown_key
};

class Candidates {
 public:
  struct Member {
    Uid uid;
    const cluster::Profile* profile;
    std::uint32_t lanes;
    std::uint32_t state_version;
    bool is_broken;
    std::uint32_t supposed = 0;  // n for the nth hypothetical member, and 0 for a real member
  };

  Candidates(const CoordinatorState& known, TypeNumber type, const WhatIf& what_if);

  // Returns the candidates, oldest first.
  const std::vector<Member>& members() const { return members_; }
  std::vector<Uid> uids() const;
  // Returns `no_member` if the member is not a candidate.
  std::uint32_t index_of(Uid member) const;
  std::string name_of(Uid member) const;
  // A hash that changes whenever the candidates change. It is never 0.
  std::uint64_t digest() const { return digest_; }
  // A cooldown after a rebalance lasts only while this stays the same. It changes with the candidates, and
  // whenever an operator chooses the type's strategy or applies a plan. It is never 0.
  std::uint64_t cooldown_key() const { return digest_ + 2 * known_.table.policy(type_).set_at_ms; }

  // Whether this member, any candidate, or every candidate is eligible for a shard whose log has
  // `state_version`.
  bool may_have(Uid member, std::uint32_t state_version) const;
  bool any_may_have(std::uint32_t state_version) const { return required(state_version) <= newest_version_; }
  bool all_may_have(std::uint32_t state_version) const { return required(state_version) <= oldest_version_; }
  // Whether the member's module can read that state version. Requires: the member is a candidate.
  bool reads(Uid member, std::uint32_t state_version) const;
  // Explains why the member is not eligible. The result is empty if `may_have` is true.
  // Requires: the member list knows the member.
  std::string why_not(Uid member, std::uint32_t state_version) const;
  // Explains why no member is eligible for a shard, and what to do.
  std::string why_nobody(std::uint32_t state_version) const;
  // If the member is not a candidate only because of a stall, a broken link or its clock, returns that cause.
  std::optional<Cause> unhealthy_by(Uid member) const;
  // Whether some candidate is known to be free of this problem.
  bool any_is_free_of(Stall stall) const;

 private:
  void remove_unhealthy(Cause cause);
  void remove_waiting_newcomers();
  // These two require that the member offers the type.
  bool is_suspended(Uid member) const;
  bool is_preparing(Uid member) const;
  std::string why_barred(Uid member) const;
  std::uint32_t newest_unreachable_version() const;
  // The version that a candidate must be able to read to get a shard whose log has `state_version`.
  std::uint32_t required(std::uint32_t state_version) const { return std::min(state_version, required_max_); }

  const CoordinatorState& known_;
  TypeNumber type_;
  const TypeSpec& spec_;
  std::vector<Member> members_;
  std::map<Uid, Cause> unhealthy_;
  std::unordered_map<std::uint64_t, std::uint32_t> indexes_;  // keyed by uid
  std::uint64_t digest_ = 0;
  std::int64_t oldest_version_ = -1;
  std::int64_t newest_version_ = -1;
  std::uint32_t required_max_ = 0;
};

}  // namespace shoal::sharding
