// Goal: a table takes only the update that follows it, or a newer whole one. Method: updates by hand.

#include "cluster/sharding/protocol/home_table.hpp"

#include <gtest/gtest.h>

#include "cluster/sharding/protocol/wire.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

using Applied = HomeTable::Applied;

HomeTable table_of(std::uint32_t shards, const Home& home = home_at(1, {1, 1})) {
  HomeTable table;
  Update update = next_of(table);
  update.types = {{cars, cars_spec(shards)}};
  for (std::uint32_t shard = 0; shard < shards; ++shard) update.homes.push_back({car_shard(shard), home});
  EXPECT_EQ(table.apply(update), Applied::changed);
  return table;
}

TEST(HomeTableTest, DropsOlderUpdatesAndSeesGaps) {
  HomeTable table = table_of(2);
  Update second = next_of(table);
  second.homes = {{car_shard(1), home_at(2, second.version)}};
  Update third = second;
  third.base = second.version;
  third.version = {2, 1};
  third.homes = {{car_shard(1), home_at(3, third.version)}};
  EXPECT_EQ(table.apply(third), Applied::gap);
  EXPECT_EQ(table.apply(second), Applied::changed);
  EXPECT_EQ(table.apply(third), Applied::changed);
  EXPECT_EQ(table.apply(second), Applied::old);
  EXPECT_EQ(table.apply(table_of(2).whole().front()), Applied::old);
  EXPECT_EQ(table.find(car_shard(1))->owner.member, Uid{3});
  EXPECT_FALSE(table.names(Uid{2}));
}

TEST(HomeTableTest, AnInvalidUpdateChangesNothing) {
  HomeTable table = table_of(2);
  Update update = next_of(table);
  update.homes = {{car_shard(0), home_at(2, update.version)}, {car_shard(2), {}}};
  EXPECT_EQ(table.apply(update), Applied::invalid);
  update.homes.back().key = {TypeNumber{8}, ShardId{0}};
  EXPECT_EQ(table.apply(update), Applied::invalid);
  update.homes.pop_back();
  update.types = {{TypeNumber{8}, cars_spec(shards_max - 1)}};
  EXPECT_EQ(table.apply(update), Applied::invalid);
  EXPECT_TRUE(table.types() == table_of(2).types());
  EXPECT_EQ(table.version(), update.base);
}

TEST(HomeTableTest, TheLargestTableGoesInPiecesThatMayComeInAnyOrder) {
  Home home = home_at(1, {1, 1});
  home.text.assign(text_bytes_max, 't');
  home.handover.assign(handover_bytes_max, 'h');
  const HomeTable large = table_of(shards_max, home);
  std::vector<Update> pieces = large.whole();
  ASSERT_LE(pieces.size(), pieces_max);
  EXPECT_TRUE(decode(encode(pieces.front())).has_value());
  HomeTable table;
  EXPECT_EQ(table.apply(pieces[1]), Applied::incomplete);
  for (; pieces.size() > 1; pieces.pop_back()) ASSERT_EQ(table.apply(pieces.back()), Applied::incomplete);
  EXPECT_TRUE(table.types().empty());
  EXPECT_EQ(table.apply(pieces.front()), Applied::changed);
  EXPECT_TRUE(table.types() == large.types());
}

TEST(HomeTableTest, PiecesOfTwoVersionsAreNotMixed) {
  Update first = table_of(1).whole().front();
  first.pieces = 2;
  Update second;
  second.version = {1, 2};
  second.piece = 1;
  second.pieces = 2;
  HomeTable table;
  EXPECT_EQ(table.apply(first), Applied::incomplete);
  EXPECT_EQ(table.apply(second), Applied::incomplete);
  EXPECT_EQ(table.apply(first), Applied::old);
}

}  // namespace
}  // namespace shoal::sharding
