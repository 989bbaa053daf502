// Goal: a shard that is removed stands in no list. Method: shards that stand in all of them.
#include "host/lanes/shard_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/modules/registry.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::lanes {
namespace {

std::uint32_t first_partition(shoal_bytes, std::uint32_t) { return 0; }

TEST(ShardTableTest, AShardThatIsRemovedStandsNowhere) {
  const tests::TestDirectory directory;
  tests::LogLines log;
  modules::Registry registry{modules::Registry::Options{directory / "copies", log.function(), "0.1.0"}};
  ASSERT_TRUE(registry.load(tests::test_module("probe"), {}, {}));
  const auto type = registry.find_type("probe");
  const auto placement = std::make_shared<Placement>(2, first_partition);
  ShardSurroundings surroundings;
  TypeMemory memory{TypePolicy{}};
  ShardTable shards(surroundings.lists);
  shards.add_type(TypeIndex{1}, 2);
  const auto make = [&](std::uint32_t number) -> Shard& {
    return shards.add(std::make_unique<Shard>(
        Shard::Options{ShardId{number}, TypeIndex{1}, type, placement, {}, &memory, &surroundings}));
  };
  Shard& goes = make(0);
  Shard& stays = make(1);
  const auto all = {ShardList::over_limit,    ShardList::to_reload, ShardList::to_stamp,
                    ShardList::to_fetch,      ShardList::resending, ShardList::reply_dropped,
                    ShardList::acknowledging, ShardList::leaving,   ShardList::to_claim};
  for (const ShardList list : all) {
    surroundings.lists.add(list, goes);
    surroundings.lists.add(list, stays);
    surroundings.lists.add(list, goes);
  }
  shards.remove(goes);
  for (const ShardList list : all) EXPECT_THAT(surroundings.lists[list], testing::ElementsAre(&stays));
  EXPECT_EQ(shards.find(TypeIndex{1}, ShardId{0}), nullptr);
  EXPECT_EQ(shards.find(TypeIndex{1}, ShardId{1}), &stays);
}

}  // namespace
}  // namespace shoal::lanes
