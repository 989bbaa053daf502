// Goal: each shard keeps its last 20 moves, however many others move, and loses them with its type. Method:
// updates by hand, given to a history and a table as a host does.

#include "cluster/sharding/coordinator/history.hpp"

#include <gtest/gtest.h>

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

class HistoryTest : public testing::Test {
 protected:
  HistoryTest() {
    Members members;
    for (const std::uint64_t uid : {1U, 2U}) members.set(uid, cluster::MemberState::up);
    member_list_.follow(members.view(), 0);
    set_shards(shards_max);
  }

  void take(const Update& update, std::uint64_t wall_ms = 0) {
    history_.note(update, table_, member_list_, wall_ms);
    ASSERT_EQ(table_.apply(update), HomeTable::Applied::changed);
  }

  void set_shards(std::uint32_t shards) {
    Update update = next_of(table_);
    update.types = {{cars, cars_spec(shards)}};
    take(update);
  }

  // Gives the shards from `first` to before `end` to the member, while their former homes still have them.
  void move(std::uint32_t first, std::uint32_t end, std::uint64_t member) {
    Update update = next_of(table_);
    for (std::uint32_t shard = first; shard < end; ++shard) {
      Home home = home_at(member, update.version, table_.find(car_shard(shard))->owner);
      home.decided_at_ms = update.version.number;
      update.homes.push_back({car_shard(shard), home});
    }
    take(update);
  }

  MemberList member_list_{Uid{1}};
  HomeTable table_;
  History history_;
};

TEST_F(HistoryTest, KeepsTheLastTwentyMovesOfAShardWhileAllOthersMove) {
  for (std::uint64_t round = 0; round < 25; ++round) move(0, 1, 1 + round % 2);
  const std::uint64_t last = table_.version().number;
  for (std::uint64_t round = 0; round < 4; ++round) move(1, shards_max, 1 + round % 2);
  const auto moves = history_.of(car_shard(0));
  ASSERT_EQ(moves.size(), 20U);
  EXPECT_EQ(moves.front().decided_at_ms, last - 19);
  EXPECT_EQ(moves.back().decided_at_ms, last);
  EXPECT_EQ(moves.back().from, "host-2");
  EXPECT_EQ(moves.back().to, "host-1");
}

TEST_F(HistoryTest, GivesAMoveTheTimesOfItsOwnPhases) {
  move(0, 1, 1);
  const Decision older = table_.version();
  move(0, 1, 2);
  const Decision newer = table_.version();
  Update closed = next_of(table_);
  closed.homes = {{car_shard(0), home_at(2, newer)}};
  take(closed, 100);
  const auto open = [this](Decision decision, std::uint64_t wall_ms) {
    LocalShard shard;
    shard.key = car_shard(0);
    shard.decision = decision;
    history_.note_open(shard, wall_ms);
  };
  open(older, 150);
  open(newer, 200);
  open(newer, 300);
  EXPECT_EQ(history_.of(car_shard(0)).back().closed_at_ms, 100U);
  EXPECT_EQ(history_.of(car_shard(0)).back().opened_at_ms, 200U);
}

TEST_F(HistoryTest, ForgetsTheShardsOfATypeThatIsRemoved) {
  move(0, 1, 1);
  EXPECT_EQ(history_.of(car_shard(0)).size(), 1U);
  set_shards(0);
  EXPECT_TRUE(history_.of(car_shard(0)).empty());
}

}  // namespace
}  // namespace shoal::sharding
