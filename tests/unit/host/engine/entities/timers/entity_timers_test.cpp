// Goal: timers are replaced, repeated and moved on. Method: one attachment, and a clock that jumps.

#include "host/engine/entities/timers/entity_timers.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct EntityTimersPart : testing::Test, FakeContext {
  void set_tick() {
    TimerChange tick{"tick", false, std::chrono::milliseconds(1), std::chrono::milliseconds(5), 0, ""};
    timers.change(turn, entity, attachment, tick);
  }
  EntityTimers timers{context};
  Entity entity{};
  Attachment attachment;
};

TEST_F(EntityTimersPart, ATimerRepeatsUntilItIsReplacedOrCancelled) {
  set_tick();
  EXPECT_TRUE(timers.take_named(turn, entity, attachment, next_timer().id));
  const TimerQueue::Due second = next_timer();
  EXPECT_EQ(second.due_ns, 6'000'000);
  set_tick();
  EXPECT_FALSE(timers.take_named(turn, entity, attachment, second.id));
  timers.set_mode_end(entity, attachment, 1);
  timers.cancel_all(attachment);
  EXPECT_EQ(shared_state.timers.size(), 0U);
}

TEST_F(EntityTimersPart, AMessageMovesTheReceiveTimeoutOn) {
  timers.set_receive_timeout(turn, entity, attachment, std::chrono::milliseconds(10));
  attachment.last_message_ns = 4'000'000;
  next_timer();
  EXPECT_FALSE(timers.take_receive_timeout(turn, entity, attachment));
  EXPECT_EQ(next_timer().due_ns, 14'000'000);
  EXPECT_TRUE(timers.take_receive_timeout(turn, entity, attachment));
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
