// Goal: slow turns delay an ask to another entity by one time slice, wherever their backlog is. Method:
// fakes, driven by hand, with a clock that the turns of "a0" advance.
#include "host/engine/context/time_slice.hpp"

#include "host/engine/inputs/ready_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class TimeSlicePart : public LanePartTest {
 protected:
  void slow_down() {
    timed_turns_ = turns_.size();
    ns_per_turn_ = 10 * ns_per_ms;
  }

  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
};

TEST_F(TimeSlicePart, FastTurnsRarelyReadTheClock) {
  add_shards();
  feed(Lines(500, "x"));
  ns_per_clock_read_ = 1;
  const std::int64_t before_ns = now_ns_;
  records_.run();
  EXPECT_EQ(turns_.size(), 500U);
  EXPECT_LT(now_ns_ - before_ns, 30);
}

TEST_F(TimeSlicePart, RecordsThatBecomeSlowYieldAfterOneTurnAndAreCommittedInParts) {
  open_durable();
  feed({"fast", "fast"});
  records_.run();
  slow_down();
  topic_.values.insert(topic_.values.end(), {"1", "2", "3"});
  ask("b0", "reply");
  records_.run();
  messages_.run();
  poll_log();
  messages_.run();
  EXPECT_EQ(answers_, Lines{"b0"});
  EXPECT_EQ(counters_->next_commit, 3);
  while (records_.run()) poll_log();
  EXPECT_EQ(turns_, (Lines{"a0 fast", "a0 fast", "a0 1", "b0 reply", "a0 2", "a0 3"}));
  EXPECT_EQ(counters_->next_commit, 5);
}

TEST_F(TimeSlicePart, AnAskOvertakesTheMessagesOfASlowEntity) {
  add_shards();
  slow_down();
  for (const char* body : {"1", "2", "3", "4"}) tell("a0", body);
  ask("b0", "reply");
  ask("a0", "reply");
  while (answers_.empty()) ASSERT_TRUE(messages_.run());
  EXPECT_TRUE(messages_.is_paused());
  tell("a0", "5");
  messages_.take_up_waiting(shard());
  while (messages_.run()) continue;
  EXPECT_EQ(turns_, (Lines{"a0 1", "a0 2", "b0 reply", "a0 3", "a0 4", "a0 reply", "a0 5"}));
  EXPECT_EQ(answers_, (Lines{"b0", "a0"}));
}

TEST_F(TimeSlicePart, AFullSlowQueueLeavesMessagesInTheInbox) {
  add_shards();
  slow_down();
  for (int i = 0; i < 10; ++i) tell("a0", "x");
  while (!messages_.is_paused()) ASSERT_TRUE(messages_.run());
  tell("a0", std::string(SlowQueue::bytes_max, 'x'));
  messages_.run();
  tell("b0", "last");
  while (messages_.run()) continue;
  EXPECT_EQ(turns_.at(11), "b0 last");
}

TEST_F(TimeSlicePart, ASlowMailboxYieldsAndNewMessagesDoNotOverflowIt) {
  add_shards();
  for (const char* body : {"stash", "stash", "unstash"}) tell("a0", body);
  messages_.run();
  slow_down();
  for (int i = 0; i < 3; ++i) tell("a0", std::string(retained_bytes_max / 2, 'x'));
  ask("b0", "reply");
  ready_.run_ready();
  messages_.run();
  EXPECT_EQ(turns_, (Lines{"a0 unstash", "a0 stash", "b0 reply"}));
  while (ready_.run_ready() || messages_.run()) continue;
  EXPECT_EQ(turns_.at(3), "a0 stash");
  EXPECT_EQ(turns_.size(), 7U);
}

TEST_F(TimeSlicePart, SlowTimersYield) {
  add_shards();
  slow_down();
  for (const char* id : {"a0", "b0"}) tell(id, "timer");
  while (messages_.run()) continue;
  pass_ms(10);
  ready_.run_timers();
  EXPECT_EQ(turns_.back(), "a0 on_timer");
  ready_.run_timers();
  EXPECT_EQ(turns_.back(), "b0 on_timer");
}

}  // namespace
}  // namespace shoal::engine
