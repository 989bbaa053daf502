#pragma once
// Candidates: the members that may be given shards of one type now, and where its shards should go. Such a
// member is up and reachable, has the type's module with the same shape, and has its role. A member whose
// journal is broken is a candidate for a type with a log only if no sound one can take its place.
//
// It lives for one review of the planner.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/message.hpp"
#include "cluster/sharding/placement.hpp"
#include "cluster/sharding/roster.hpp"

namespace shoal::sharding {

using Reports = std::map<Uid, Report>;  // the last of each member
using ShardCounts = std::map<Uid, std::uint32_t>;

class Candidates {
 public:
  struct Shard {
    Uid home;  // 0: it needs one
    bool is_fixed = false;
    std::uint32_t state_version = 0;
  };

  Candidates(TypeNumber type, const TypeShape& shape, const Roster& roster, const Reports& reports);

  bool may_have(Uid member, std::uint32_t state_version) const;
  // The home that each shard should have; 0 where nobody may have it. A shard whose home is no candidate
  // stays there. `others` counts the shards of other types.
  std::vector<Uid> place(const std::vector<Shard>& shards, const ShardCounts& others) const;
  // For a shard that nobody may have: why, and the next step.
  std::string why_nobody(std::uint32_t state_version) const;

 private:
  struct Member {
    Uid uid;
    std::uint32_t lanes;
    std::uint32_t state_version;
    bool is_broken;
  };

  std::optional<MemberIndex> index_of(Uid member) const;
  std::optional<MemberIndex> lightest_for(std::uint32_t state_version,
                                          std::vector<std::uint64_t>& counts) const;

  std::string name_;
  std::string role_;
  std::vector<Member> members_;  // ascending uids
};

}  // namespace shoal::sharding
