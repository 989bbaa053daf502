#pragma once
// Placement: where the shards of one type should be. One pure function, which knows nothing of logs, time or
// failures. Its answer is a goal: the planner moves towards it.

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::sharding {

// The place of a member in `PlacementView::members`.
using MemberIndex = std::uint32_t;

struct PlacementView {
  struct Member {
    std::uint32_t lanes = 1;         // at least 1
    std::uint32_t other_shards = 0;  // of other types
  };
  struct Shard {
    std::optional<MemberIndex> home;
    bool is_fixed = false;  // it stays where it is; requires: it has a home
  };

  std::vector<Member> members;  // at least one
  std::vector<Shard> shards;
};

// A home for every shard, so that each lane has as many, with the fewest moves. Between equal members the one
// with fewer shards of all types gets a shard, then the first. Asked with its own answer, it changes nothing.
// Time: members × (shards without a home + moves).
std::vector<MemberIndex> least_shards(const PlacementView& view);

}  // namespace shoal::sharding
