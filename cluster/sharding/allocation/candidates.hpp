#pragma once
// Candidates: the members that may be given shards of one type now. Such a member is up and reachable, has
// the type's module with the same shape, and has its role. A member whose journal is broken is a candidate
// for a type with a log only if no sound one can take its place.
//
// A shard needs a candidate that reads the state version of its log. Where no member does, those with the
// newest module may have it, and park the entities that they cannot read. An unreachable member counts until
// it is downed: messages wait for it instead of becoming dead letters.
//
// It lives for one review or one request.

#include <algorithm>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "cluster/sharding/allocation/coordinator_state.hpp"

namespace shoal::sharding {

// Members as a plan supposes them.
struct WhatIf {
  std::uint32_t joining = 0;  // each like the youngest candidate
  std::vector<Uid> leaving{};
};

class Candidates {
 public:
  struct Member {
    Uid uid;
    const cluster::Profile* profile;
    std::uint32_t lanes;
    std::uint32_t state_version;
    bool is_broken;
    std::uint32_t supposed = 0;  // 1 for the first that joins in a plan; 0: it is real
  };

  Candidates(const CoordinatorState& known, TypeNumber type, const WhatIf& what_if);

  // The oldest first.
  const std::vector<Member>& members() const { return members_; }
  std::vector<Uid> uids() const;
  // `no_member` where it is no candidate.
  std::uint32_t index_of(Uid member) const;
  std::string name_of(Uid member) const;
  // Differs whenever the candidates do. Never 0.
  std::uint64_t digest() const { return digest_; }

  bool may_have(Uid member, std::uint32_t state_version) const;
  bool any_may_have(std::uint32_t state_version) const { return required(state_version) <= newest_version_; }
  bool all_may_have(std::uint32_t state_version) const { return required(state_version) <= oldest_version_; }
  // Whether its module reads all of such a log. Requires: it is a candidate.
  bool reads(Uid member, std::uint32_t state_version) const;
  // Empty where `may_have` holds. Requires: the roster knows the member.
  std::string why_not(Uid member, std::uint32_t state_version) const;
  // For a shard that nobody may have: why, and the next step.
  std::string why_nobody(std::uint32_t state_version) const;

 private:
  std::string why_barred(Uid member) const;
  std::uint32_t newest_unreachable_version() const;
  // The version that a candidate has to read to have a shard whose log has `state_version`.
  std::uint32_t required(std::uint32_t state_version) const { return std::min(state_version, required_max_); }

  const CoordinatorState& known_;
  TypeNumber type_;
  const TypeSpec& spec_;
  std::vector<Member> members_;
  std::unordered_map<std::uint64_t, std::uint32_t> indexes_;  // by uid
  std::uint64_t digest_ = 0;
  std::int64_t oldest_version_ = -1;
  std::int64_t newest_version_ = -1;
  std::uint32_t required_max_ = 0;
};

}  // namespace shoal::sharding
