// Goal: each lane gets as many shards, with the fewest moves. Method: written views, and laws over random
// ones.

#include "cluster/sharding/allocation/least_shards.hpp"

#include <gmock/gmock.h>

#include "cluster/random.hpp"

namespace shoal::sharding {
namespace {

using testing::ElementsAre;

AllocationView::Member host_with(std::uint32_t lanes, std::uint32_t other_shards) {
  return {.name = "host", .lanes = lanes, .other_shards = other_shards};
}

std::vector<std::uint64_t> counts_of(const AllocationView& view, const AllocationAnswer& answer) {
  std::vector<std::uint64_t> counts(view.members.size());
  for (const std::uint32_t member : answer.homes) ++counts.at(member);
  return counts;
}

TEST(LeastShardsTest, ShardsGoByLanes) {
  const AllocationView view{
      "car", {host_with(1, 0), host_with(3, 0), host_with(4, 0)}, std::vector<AllocationView::Shard>(16)};
  EXPECT_THAT(counts_of(view, least_shards(view)), ElementsAre(2, 6, 8));
}

TEST(LeastShardsTest, BetweenEqualMembersTheOneWithFewerOtherShardsWins) {
  AllocationView view{"car", {host_with(2, 5), host_with(2, 1), host_with(2, 3)}, {{}, {}}};
  EXPECT_THAT(least_shards(view).homes, ElementsAre(1, 2));
  view.shards = {{0}};
  EXPECT_THAT(least_shards(view).homes, ElementsAre(1));
  EXPECT_EQ(least_shards(view).reasons.at(0), "host had more shards of all types per lane");
}

TEST(LeastShardsTest, FewShardsSpreadOverTheZones) {
  AllocationView view{"car", {}, std::vector<AllocationView::Shard>(3)};
  for (const char* zone : {"a", "a", "a", "b", "c"})
    view.members.push_back({.name = "host", .other_shards = *zone == 'a' ? 0U : 9U, .zone = zone});
  EXPECT_THAT(least_shards(view).homes, ElementsAre(0, 3, 4));
  view.shards = {{0}, {1}, {2}};
  EXPECT_THAT(counts_of(view, least_shards(view)), ElementsAre(0, 0, 1, 1, 1));
  EXPECT_EQ(least_shards(view).reasons.at(0), "host had more shards in its zone");
}

TEST(LeastShardsTest, AWarmMemberGetsTheShardsThatItHas) {
  const AllocationView view{
      "car", {host_with(1, 0), host_with(1, 0)}, {{.home = 0, .warm = {1}}, {.home = 0}}};
  EXPECT_THAT(least_shards(view).homes, ElementsAre(1, 0));
}

TEST(LeastShardsTest, ADifferenceOfTheThresholdMovesNothing) {
  AllocationView view{"car", {host_with(1, 0), host_with(1, 0)}, {{0}, {0}, {1}}};
  EXPECT_THAT(least_shards(view).homes, ElementsAre(0, 0, 1));
  view.shards = {{0}, {0}, {0}, {0}, {0}, {1}};
  EXPECT_THAT(counts_of(view, least_shards(view, 4)), ElementsAre(5, 1));
  EXPECT_THAT(counts_of(view, least_shards(view, 3)), ElementsAre(4, 2));
}

TEST(LeastShardsTest, AFixedShardWithoutAHomeGetsNone) {
  const AllocationView view{"car", {host_with(1, 0)}, {{no_member, true}, {}}};
  EXPECT_THAT(least_shards(view).homes, ElementsAre(no_member, 0));
}

TEST(LeastShardsTest, WrongSettingsAreNamed) {
  const auto read = [](const char* key, const char* value) {
    return threshold_of({"least-shards", {{key, value}}});
  };
  EXPECT_EQ(read("threshold", "3").value(), 3U);
  EXPECT_THAT(read("limit", "3").error().message,
              testing::HasSubstr("no setting limit: its only setting is threshold"));
  for (const char* value : {"0", "-1", "1.5", "\"2\"", "4294967296"})
    EXPECT_FALSE(read("threshold", value)) << value;
}

AllocationView random_view(cluster::Random& random) {
  const auto below = [&](std::uint64_t bound) { return static_cast<std::uint32_t>(random.below(bound)); };
  AllocationView view;
  view.members.resize(1 + below(6));
  for (auto& member : view.members) member = host_with(1 + below(4), below(9));
  view.shards.resize(below(40));
  for (auto& shard : view.shards) {
    if (below(4) > 0) shard = {below(1 + below(view.members.size())), below(5) == 0};
  }
  return view;
}

TEST(LeastShardsTest, NoMoveWouldHelpAndNoneIsNeedless) {
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    cluster::Random random(seed);
    const AllocationView view = random_view(random);
    const AllocationAnswer answer = least_shards(view);
    const std::vector<std::uint64_t> counts = counts_of(view, answer);
    std::vector<bool> gives(counts.size());
    std::vector<bool> takes(counts.size());
    for (std::size_t index = 0; index < answer.homes.size(); ++index) {
      const auto& shard = view.shards[index];
      const std::uint32_t home = answer.homes[index];
      ASSERT_TRUE(!shard.is_fixed || shard.home == home) << "seed " << seed;
      if (shard.home != home) takes[home] = true;
      if (shard.home != no_member && shard.home != home) gives[shard.home] = true;
      for (std::size_t other = 0; other < counts.size() && !shard.is_fixed; ++other) {
        ASSERT_GE((counts[other] + 1) * view.members[home].lanes, counts[home] * view.members[other].lanes)
            << "a move would help, seed " << seed;
      }
    }
    for (std::size_t member = 0; member < counts.size(); ++member) {
      ASSERT_FALSE(gives[member] && takes[member]) << "a move is needless, seed " << seed;
    }
  }
}

}  // namespace
}  // namespace shoal::sharding
