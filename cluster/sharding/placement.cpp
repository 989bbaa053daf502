#include "cluster/sharding/placement.hpp"

#include <cstddef>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::sharding {

namespace {

struct Load {
  std::uint64_t lanes = 1;
  std::uint64_t other_shards = 0;
  std::uint64_t shards = 0;
  std::vector<std::size_t> movable;
};

// Whether `left` has fewer shards a lane than `right`, were each given `more`.
bool is_lighter(const Load& left, const Load& right, std::uint64_t more) {
  const auto weight = [more](const Load& load, const Load& other) {
    return std::pair{(load.shards + more) * other.lanes, load.other_shards * other.lanes};
  };
  return weight(left, right) < weight(right, left);
}

MemberIndex lightest(const std::vector<Load>& loads) {
  MemberIndex found = 0;
  for (MemberIndex member = 1; member < loads.size(); ++member) {
    if (is_lighter(loads[member], loads[found], 1)) found = member;
  }
  return found;
}

// Of those that have a shard to give.
Load* heaviest(std::vector<Load>& loads) {
  Load* found = nullptr;
  for (Load& load : loads) {
    if (!load.movable.empty() && (found == nullptr || is_lighter(*found, load, 0))) found = &load;
  }
  return found;
}

}  // namespace

std::vector<MemberIndex> least_shards(const PlacementView& view) {
  SHOAL_ASSERT(!view.members.empty());
  std::vector<Load> loads;
  loads.reserve(view.members.size());
  for (const auto& member : view.members) loads.push_back({member.lanes, member.other_shards, 0, {}});
  std::vector<MemberIndex> goal(view.shards.size());
  const auto give = [&](std::size_t shard, MemberIndex member) {
    goal[shard] = member;
    ++loads[member].shards;
  };
  for (std::size_t shard = 0; shard < goal.size(); ++shard) {
    const auto& [home, is_fixed] = view.shards[shard];
    if (home) give(shard, *home);
    if (home && !is_fixed) loads[*home].movable.push_back(shard);
  }
  for (std::size_t shard = 0; shard < goal.size(); ++shard) {
    if (!view.shards[shard].home) give(shard, lightest(loads));
  }
  while (Load* from = heaviest(loads)) {
    const MemberIndex to = lightest(loads);
    if ((loads[to].shards + 1) * from->lanes >= from->shards * loads[to].lanes) break;
    give(from->movable.back(), to);
    from->movable.pop_back();
    --from->shards;
  }
  return goal;
}

}  // namespace shoal::sharding
