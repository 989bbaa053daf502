// Goal: a host opens and closes shards until it agrees with the table. Method: updates and answers by hand.

#include "cluster/sharding/protocol/region.hpp"

#include <gtest/gtest.h>

#include "cluster/sharding/protocol/wire.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

class RegionTest : public testing::Test {
 protected:
  // Gives all shards that home, and says the orders that follow.
  std::string decide(std::uint64_t owner, std::uint64_t former = 0) {
    Update update = next_of(table_);
    if (update.is_whole()) update.types = {{cars, spec_}};
    for (std::uint32_t shard = 0; shard < spec_.shards; ++shard) {
      update.homes.push_back({car_shard(shard), home_at(owner, update.version, {Uid{former}, {}})});
    }
    table_.apply(update);
    region_.follow(update);
    return commands();
  }

  std::string commands(std::int64_t now_ms = 0) {
    Outputs outputs;
    region_.step(now_ms, outputs);
    if (outputs.shards.empty()) return "";
    const ShardCommand& command = outputs.shards.front();
    return command.kind == ShardCommand::Kind::close ? "close"
                                                     : "open " + std::to_string(command.decision.number);
  }

  TypeSpec spec_ = cars_spec(1);
  const ShardKey key_ = car_shard(0);
  HomeTable table_;
  Region region_{Uid{1}, table_};
};

TEST_F(RegionTest, OpensOnlyWhenNoFormerOwnerIsLeft) {
  EXPECT_EQ(decide(1, 2), "");
  EXPECT_EQ(decide(1), "open 2");
}

TEST_F(RegionTest, ANewerDecisionReplacesOneUnderWay) {
  EXPECT_EQ(decide(1), "open 1");
  EXPECT_EQ(decide(2, 1), "close");
  region_.opened(key_);
  EXPECT_EQ(region_.report().at(0).phase, Phase::closing);
  EXPECT_EQ(decide(1), "");
  region_.closed(key_, "");
  EXPECT_EQ(commands(), "open 3");
}

TEST_F(RegionTest, AShardWithALogClaimsAgainForANewDecision) {
  decide(1);
  EXPECT_EQ(decide(1), "close");
}

TEST_F(RegionTest, AShardWithoutALogStaysOpenForANewDecision) {
  spec_.durability = Durability::none;
  decide(1);
  EXPECT_EQ(decide(1), "");
  EXPECT_EQ(region_.report().at(0).decision.number, 2U);
}

TEST_F(RegionTest, ALostShardOpensAgainAfterPausesThatGrow) {
  decide(1);
  std::int64_t now_ms = 0;
  for (const std::int64_t pause_ms : {50, 100, 200}) {
    region_.lost(key_, now_ms);
    EXPECT_EQ(commands(now_ms), "");
    ASSERT_EQ(region_.wakeup_ms(), now_ms += pause_ms);
    EXPECT_EQ(commands(now_ms), "open 1");
  }
}

TEST_F(RegionTest, ARefusedShardWaitsForANewerDecision) {
  decide(1);
  region_.refused(key_, {1, 1});
  EXPECT_EQ(commands(1'000'000), "");
  EXPECT_EQ(region_.report().at(0).standing, (Decision{1, 1}));
  EXPECT_EQ(decide(1), "open 2");
}

TEST_F(RegionTest, AShardThatWasOpenedIsReportedWhileTheTableNamesThisHost) {
  decide(1);
  region_.close_all();
  EXPECT_EQ(commands(), "close");
  region_.closed(key_, "ends");
  commands();
  decide(2, 1);
  EXPECT_EQ(region_.report().at(0).handover, "ends");
  decide(2);
  EXPECT_TRUE(region_.report().empty());
}

TEST_F(RegionTest, TheLargestReportFitsAMessage) {
  spec_.shards = shards_max;
  decide(1);
  decide(2, 1);
  for (std::uint32_t shard = 0; shard < shards_max; ++shard) {
    region_.closed(car_shard(shard), std::string(handover_bytes_max, 'h'));
  }
  const std::string name(name_bytes_max, 'n');
  Report report;
  report.offers.assign(types_max, {cars, {name, 1, Durability::none, name}, name, 1});
  report.shards = region_.report();
  EXPECT_EQ(report.shards.front().phase, Phase::closed);
  EXPECT_EQ(report.shards.back().phase, Phase::closing);
  EXPECT_LE(encode(report).size(), message_bytes_max);
}

}  // namespace
}  // namespace shoal::sharding
