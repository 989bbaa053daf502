// Goal: a shard closes while its lane works: its entities end with their last turns, who waits for them is
// told so, and it opens anew on another lane. Method: two real lanes, and types whose turns run there or
// block.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/unit/host/engine/script_lanes.hpp"

namespace shoal::engine {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class CloseShardTest : public ScriptLanes {
 protected:
  using ScriptLanes::ScriptLanes;

  // The shard of "a0" and its like, on lane 0. Ready when it has closed.
  std::future<void> close(std::chrono::milliseconds limit = 10s) {
    auto promise = std::make_shared<std::promise<void>>();
    lanes_[0]->put([this, promise, limit](Lane& lane) {
      lane.close_shard(default_type_, ShardId{0}, limit, [promise](ClosedShard) { promise->set_value(); });
    });
    return promise->get_future();
  }
  static bool has_come(const std::future<void>& closed) {
    return closed.wait_for(40s) == std::future_status::ready;
  }
  void open() {
    placements_.at(default_type_)->set_lane(ShardId{0}, LaneIndex{1});
    lanes_[1]->put([this](Lane& lane) { lane.open_shard(default_type_, ShardId{0}); });
  }
};

TEST_F(CloseShardTest, ItsEntitiesHaveTheirLastTurnsAndAreMadeAgainElsewhere) {
  tell("a0", "note old;will c1");
  tell("b0", "note other");
  EXPECT_EQ(notes("a0", "old"), "old");
  EXPECT_TRUE(has_come(close()));
  EXPECT_EQ(notes("c1", "a0 3"), "a0 3") << "3: it was told that the host ends";
  EXPECT_THAT(answer("a0", "read"), HasSubstr("no_shard: the entity's shard is not open on this host"));
  EXPECT_EQ(answer("a2", "reply the others go on"), "the others go on");
  EXPECT_EQ(entities(), 2U) << "c1 and a2";
  open();
  EXPECT_EQ(answer("a0", "note new;read"), "new");
}

TEST_F(CloseShardTest, WhoWaitsForItIsToldSoAndItsTimersAndAsksEnd) {
  Message message = make("a0", "gate x");  // which it stashes
  auto waits = std::async(std::launch::async, [&] { return ask(std::move(message)); });
  EXPECT_TRUE(comes_true([&] { return retained_bytes() > 0; }));
  tell("b0", "every t 1;ask 60000 c1 gate y;note ready");  // c1 stashes it
  EXPECT_TRUE(comes_true([&] { return answer("b0", "read").starts_with("ready"); }));
  EXPECT_TRUE(has_come(close()));
  const auto reply = waits.get();
  ASSERT_FALSE(reply);
  EXPECT_THAT(reply.error().message, HasSubstr("no_shard: the entity's shard is closing on this host"));
  const auto& waiting = lanes_[0]->counters().waiting;
  EXPECT_TRUE(comes_true([&] { return waiting.timers == 0 && waiting.asks == 0; }));
  tell("c1", "open");  // the reply finds nobody
  EXPECT_TRUE(comes_true([&] { return dead_letters(DeadLetterReason::nobody_waits) == 1; }));
}

class CloseWithStopMessageTest : public CloseShardTest {
 protected:
  CloseWithStopMessageTest()
      : CloseShardTest([](TypePolicy& policy) {
          policy.stop_message = modules::message_number("bye");
          policy.stop_timeout = 1h;
        }) {}
};

TEST_F(CloseWithStopMessageTest, ItsEntitiesGetTheirStopMessageFirst) {
  EXPECT_EQ(answer("a0", "will c1;reply made"), "made");
  EXPECT_TRUE(has_come(close(1h)));
  EXPECT_EQ(notes("c1", "a0 2"), "a0 2") << "2: it has stopped at its stop message";
}

TEST_F(CloseWithStopMessageTest, AnEntityThatDoesNotStopHoldsItOnlyUntilTheLimit) {
  EXPECT_EQ(answer("a0", "slow;will c1;reply made"), "made");
  EXPECT_TRUE(has_come(close(50ms)));
  EXPECT_EQ(notes("c1", "a0 3"), "a0 3");
}

using LeasedLanes = ScriptLanes;

TEST_F(LeasedLanes, ALaneResumesWithANewLeaseAndStopsWithoutOne) {
  Lane& lane = lane_of("a0");
  lane.set_lease({}, {});
  tell("a0", "read");
  await_tick(lane);
  await_tick(lane);
  EXPECT_EQ(entities(), 0U);
  lane.set_lease(Clock::time_point::max(), std::chrono::system_clock::time_point::max());
  EXPECT_TRUE(grows_to(1));
  lane.set_lease({}, {});
  tell("a0", "read");
  for (const auto& one : lanes_) one->drain();
  EXPECT_TRUE(comes_true([&] { return lane.ended(); }));
  EXPECT_EQ(entities(), 0U);
  EXPECT_EQ(dead_letters(DeadLetterReason::shard_lost), 1U);
}

}  // namespace
}  // namespace shoal::engine
