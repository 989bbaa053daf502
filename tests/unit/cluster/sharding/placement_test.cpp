// Goal: each lane gets as many shards, with the fewest moves. Method: written views, and laws over random
// ones.

#include "cluster/sharding/placement.hpp"

#include <gmock/gmock.h>

#include <algorithm>

#include "cluster/random.hpp"

namespace shoal::sharding {
namespace {

std::vector<std::uint64_t> counts_of(const PlacementView& view, const std::vector<MemberIndex>& goal) {
  std::vector<std::uint64_t> counts(view.members.size());
  for (const MemberIndex member : goal) ++counts.at(member);
  return counts;
}

TEST(PlacementTest, ShardsGoByLanes) {
  const PlacementView view{{{1, 0}, {3, 0}, {4, 0}}, std::vector<PlacementView::Shard>(16)};
  EXPECT_THAT(counts_of(view, least_shards(view)), testing::ElementsAre(2, 6, 8));
}

TEST(PlacementTest, BetweenEqualMembersTheOneWithFewerOtherShardsWins) {
  const PlacementView view{{{2, 5}, {2, 1}, {2, 3}}, std::vector<PlacementView::Shard>(2)};
  EXPECT_THAT(least_shards(view), testing::ElementsAre(1, 2));
}

TEST(PlacementTest, ADifferenceOfOneMovesNothing) {
  const PlacementView view{{{1, 9}, {1, 0}}, {{0, false}, {0, false}, {1, false}}};
  EXPECT_THAT(least_shards(view), testing::ElementsAre(0, 0, 1));
}

PlacementView random_view(cluster::Random& random) {
  PlacementView view;
  view.members.resize(1 + random.below(6));
  for (auto& member : view.members) {
    member = {static_cast<std::uint32_t>(1 + random.below(4)), static_cast<std::uint32_t>(random.below(9))};
  }
  view.shards.resize(random.below(40));
  for (auto& shard : view.shards) {
    if (random.below(4) == 0) continue;
    shard = {static_cast<MemberIndex>(random.below(1 + random.below(view.members.size()))),
             random.below(5) == 0};
  }
  return view;
}

TEST(PlacementTest, LawsHoldForRandomViews) {
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    cluster::Random random(seed);
    PlacementView view = random_view(random);
    const std::vector<MemberIndex> goal = least_shards(view);
    const std::vector<std::uint64_t> counts = counts_of(view, goal);
    std::vector<bool> gives(counts.size());
    std::vector<bool> takes(counts.size());
    for (std::size_t index = 0; index < goal.size(); ++index) {
      auto& shard = view.shards[index];
      const MemberIndex home = goal[index];
      ASSERT_TRUE(!shard.is_fixed || shard.home == home) << "seed " << seed;
      if (shard.home != home) takes[home] = true;
      if (shard.home && shard.home != home) gives[*shard.home] = true;
      shard.home = home;
      for (std::size_t other = 0; other < counts.size() && !shard.is_fixed; ++other) {
        ASSERT_GE((counts[other] + 1) * view.members[home].lanes, counts[home] * view.members[other].lanes)
            << "a move would help, seed " << seed;
      }
    }
    for (std::size_t member = 0; member < counts.size(); ++member) {
      ASSERT_FALSE(gives[member] && takes[member]) << "a move is needless, seed " << seed;
    }
    ASSERT_EQ(least_shards(view), goal) << "seed " << seed;
  }
}

}  // namespace
}  // namespace shoal::sharding
