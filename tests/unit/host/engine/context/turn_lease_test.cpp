// Goal: a non-durable shard runs no turn without a lease, loses no work, and can still close. Method: fakes,
// driven by hand. close_shard_test.cpp covers running lanes.
#include "host/engine/context/turn_lease.hpp"

#include "host/engine/inputs/blocking_run.hpp"
#include "host/engine/inputs/due_turns.hpp"
#include "host/engine/inputs/ready_run.hpp"
#include "host/engine/shards/closing_shards.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {
namespace {

class TurnLeasePart : public LanePartTest {
 protected:
  using WallTime = std::chrono::system_clock::time_point;

  void expire() { ctx_.lease.set(ctx_.options.clock.now(), WallTime::max()); }
  void extend() {
    ctx_.lease.set(Clock::time_point::max(), WallTime::max());
    ready_.resume_if_leased();
  }
  // Runs until there is nothing to do, and returns the turns that this took.
  Lines run_all() {
    const auto before = std::ssize(turns_);
    due_.passivate_idle();
    EXPECT_TRUE(comes_true([this] {
      return !(closing_.run() || ready_.run_timers() || ready_.run_ready() || blocking_.run() ||
               messages_.run() || records_.run()) &&
             blocking_.is_idle();
    }));
    return {turns_.begin() + before, turns_.end()};
  }
  void expect_silent_close() {
    closing_.close(shard(), std::chrono::seconds(5), [](const ClosedShard&) {});
    EXPECT_EQ(run_all(), Lines{});
    EXPECT_EQ(ctx_.shards.find(type_, ShardId{0}), nullptr);
    extend();
    EXPECT_EQ(run_all(), Lines{});
  }

  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
  BlockingRun blocking_{ctx_, outflow_, settler_};
  DueTurns due_{ctx_, outflow_};
  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};
};

TEST_F(TurnLeasePart, MessagesRecordsTimersAndMailboxesWait) {
  add_shards();
  for (const char* body : {"timer", "stash", "unstash"}) tell("b0", body);
  messages_.run();
  expire();
  ask("b0", "reply");
  feed({"record"});
  pass_ms(10);
  EXPECT_EQ(run_all(), Lines{});
  ready_.resume_if_leased();
  sources_.readers().front()->tick(ctx_.options.clock.now());
  EXPECT_EQ(counters_->blocker, Blocker::lease_expired) << "which is not reported as a stall";
  extend();
  EXPECT_EQ(run_all(), (Lines{"b0 on_timer", "b0 stash", "b0 reply", "a0 record"}));
  EXPECT_EQ(answers_, Lines{"b0"});
}

TEST_F(TurnLeasePart, TheWallClockAloneEndsTheLeaseAndAsksTimeOut) {
  add_shards();
  tell("a0", "ask token");
  run_all();
  ctx_.lease.set(Clock::time_point::max(), WallTime(std::chrono::nanoseconds(now_ns_)));
  ask("b0", "reply");
  EXPECT_EQ(run_all(), Lines{});
  pass_ms(1'000);
  EXPECT_EQ(run_all(), Lines{});
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("deadline"));
  extend();
  EXPECT_EQ(run_all(), Lines{"a0 on_reply " + std::to_string(SHOAL_STATUS_DEADLINE)});
}

TEST_F(TurnLeasePart, TheRestOfABatchWaitsWithoutOccupyingTheConsumer) {
  add_shards();
  ns_per_turn_ = 10 * ns_per_ms;
  feed({"fail", "2", "3"});
  records_.run();
  expire();
  EXPECT_EQ(run_all(), Lines{});
  EXPECT_EQ(records_.paused(), nullptr);
  EXPECT_EQ(counters_->next_commit, 1);
  pass_ms(60'000);
  extend();
  EXPECT_EQ(run_all(), (Lines{"a0 2", "a0 3"}));
  EXPECT_EQ(counters_->next_commit, 3);
}

TEST_F(TurnLeasePart, NoEntityIsPassivated) {
  TypePolicy policy;
  policy.passivate_after = std::chrono::seconds(1);
  policy.active_max = 1;
  add_shards(policy);
  for (const char* id : {"a0", "b0"}) tell(id, "x");
  messages_.run();
  expire();
  for (int ticks = 0; ticks < 30; ++ticks, pass_ms(100)) EXPECT_EQ(run_all(), Lines{});
  extend();
  for (int ticks = 0; ticks < 30; ++ticks, pass_ms(100)) run_all();
  EXPECT_EQ(shard().entity_count(), 0U);
}

TEST_F(TurnLeasePart, DurableShardsNeedNoLease) {
  open_durable();
  expire();
  tell("b0", "x");
  feed({"record"});
  EXPECT_EQ(run_all(), (Lines{"b0 x", "a0 record"}));
}

TEST_F(TurnLeasePart, ASuspendedShardClosesAtOnce) {
  TypePolicy policy;
  policy.stop_message = modules::message_number("do");
  add_shards(policy);
  feed({"timer", "stash", "ask token"});
  run_all();
  expire();
  pass_ms(1'000);
  EXPECT_EQ(run_all(), Lines{});
  expect_silent_close();
  EXPECT_EQ(topic_.committed, 1);
}

TEST_F(TurnLeasePart, BlockingEntitiesWaitAndCloseToo) {
  table_.execution = SHOAL_EXECUTION_BLOCKING;
  const auto pool = std::make_shared<BlockingPool>(BlockingPool::Options{"fake", 1, 1});
  blocking_.open_port(add_type({}, pool));
  blocking_.share_catalogue();
  ctx_.shards.add(type_, ShardId{0}, nullptr, now_ns_);
  const auto queue_and_expire = [this] {
    tell("a0", "x");
    messages_.run();
    expire();
    EXPECT_EQ(run_all(), Lines{});
  };
  queue_and_expire();
  extend();
  EXPECT_EQ(run_all(), Lines{"a0 x"});
  tell("new0", "x");
  queue_and_expire();
  expect_silent_close();
  pool->join();
}

}  // namespace
}  // namespace shoal::engine
