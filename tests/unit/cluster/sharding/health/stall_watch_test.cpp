// Goal: a stall is blamed on the host only if the host may have caused it. Method: a region with an open
// shard, one that is still opening, and one that has stalled on another host; scripted waits.

#include "cluster/sharding/health/stall_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

class StallWatchTest : public testing::Test {
 protected:
  StallWatchTest() {
    Update update = next_of(table_);
    update.types = {{cars, cars_spec(3)}};
    for (const ShardKey key : {open_, opening_, arrived_})
      update.homes.push_back({key, home_at(1, update.version)});
    update.homes.back().home.cause = Cause::stalled;
    table_.apply(update);
    region_.follow(update);
    Outputs outputs;
    region_.step(0, outputs);
    region_.opened(open_);
    region_.opened(arrived_);
  }

  // These shards wait for the stall timeout.
  void wait(Stall stall, const std::vector<ShardKey>& keys) {
    for (std::int64_t for_ms = 0; for_ms <= config_.stall_timeout_ms(); for_ms += observe_interval_ms) {
      Waits waits{.lane_ms = stall == Stall::lane ? for_ms : 0};
      for (const ShardKey key : keys) waits.shards[key] = {stall, for_ms};
      watch_.observe(waits, now_ms_ += observe_interval_ms);
    }
  }

  const ShardKey open_ = car_shard(0);
  const ShardKey opening_ = car_shard(1);
  const ShardKey arrived_ = car_shard(2);
  Config config_;
  HomeTable table_;
  Region region_{Uid{1}, table_};
  StallWatch watch_{config_, table_, region_};
  std::int64_t now_ms_ = 0;
};

TEST_F(StallWatchTest, APauseOfTheProcessIsNoStall) {
  wait(Stall::none, {});
  watch_.observe({.journal_ms = 60'000, .lane_ms = 60'000}, now_ms_ + 60'000);
  EXPECT_TRUE(watch_.stalled().empty());
  EXPECT_TRUE(watch_.fitness().stalled.is_empty());
}

TEST_F(StallWatchTest, AShardThatStalledElsewhereBlamesThisHostOnlyAfterItHasRun) {
  wait(Stall::source, {arrived_});
  EXPECT_EQ(watch_.stalled().at(arrived_), Stall::source);
  EXPECT_TRUE(watch_.fitness() == Fitness{});
  wait(Stall::none, {});
  wait(Stall::source, {arrived_});
  EXPECT_TRUE(watch_.fitness().stalled.has(Stall::source));
}

TEST_F(StallWatchTest, ALaneThatHangsOutsideATurnKeepsTheShardsThatMayHaveCausedIt) {
  wait(Stall::lane, {open_, opening_, arrived_});
  EXPECT_EQ(watch_.stalled().at(open_), Stall::lane);
  EXPECT_EQ(watch_.stalled().at(opening_), Stall::own);
  EXPECT_EQ(watch_.stalled().at(arrived_), Stall::own);
}

}  // namespace
}  // namespace shoal::sharding
