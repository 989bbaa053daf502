// Goal: ticks skip idle shards, and a sleeping shard misses nothing. Method: fakes, and a tick by hand that
// has the work that depends on time.
#include "host/engine/context/idle_shards.hpp"

#include "host/engine/inputs/due_turns.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class IdleShardsPart : public LanePartTest {
 protected:
  IdleShardsPart() { ctx_.ticks.next_full = UINT32_MAX; }

  void tick(int count = 1) {
    for (; count > 0; --count) {
      pass_ms(100);
      messages_.run();
      outflow_.release();
      poll_log();
      wake_due_shards(ctx_, now_ns_ / ns_per_ms);
      due_.run_reminders();
      ctx_.shards.expire_requests(now_ns_);
      due_.passivate_idle();
      due_.show();
      ctx_.shards.for_each_awake([this](const Shard&) { ++visits_; });
      put_idle_shards_to_sleep(ctx_, now_ns_ / ns_per_ms);
    }
  }
  std::size_t awake() const { return ctx_.shards.find(type_)->awake.size(); }

  DueTurns due_{ctx_, outflow_};
  int visits_ = 0;
};

TEST_F(IdleShardsPart, OnlyAShardThatIsUsedIsVisited) {
  open_durable();
  tick(2);
  visits_ = 0;
  tick(100);
  EXPECT_EQ(visits_, 0);
  tell("a1", "x");
  tick(100);
  EXPECT_EQ(turns_, Lines{"a1 x"});
  EXPECT_EQ(visits_, 2);
}

TEST_F(IdleShardsPart, AShardSleepsUntilItsClaimIsAnswered) {
  TypePolicy policy;
  policy.durability = Durability::state;
  add_shards(policy);
  for (int ticks = 0; ticks < 3; ++ticks) put_idle_shards_to_sleep(ctx_, now_ns_ / ns_per_ms);
  EXPECT_EQ(awake(), 0U);
  poll_log();
  EXPECT_EQ(awake(), 2U);
}

TEST_F(IdleShardsPart, ARecordWakesItsShard) {
  add_shards();
  feed({});
  tick(2);
  ASSERT_EQ(awake(), 0U);
  topic_.values = {"x"};
  ASSERT_TRUE(records_.run());
  EXPECT_EQ(awake(), 1U);
}

TEST_F(IdleShardsPart, AShardWakesForItsReminder) {
  open_durable();
  std::string content;
  append_content({}, content);
  shard(0).journal()->reminders().apply("a0", {"later", now_ns_ / ns_per_ms + 5'000, content});
  tick(48);
  EXPECT_EQ(awake(), 0U);
  tick();
  EXPECT_EQ(turns_, Lines{});
  tick();
  EXPECT_EQ(turns_, Lines{"a0 on_reminder"});
}

TEST_F(IdleShardsPart, AnIdleEntityIsPassivatedInTime) {
  TypePolicy policy;
  policy.passivate_after = std::chrono::seconds(16);
  add_shards(policy);
  tell("a0", "x");
  tick(160);
  EXPECT_EQ(turns_.back(), "a0 x");
  tick(90);
  EXPECT_EQ(turns_.back(), "a0 on_stop");
  EXPECT_LT(visits_, 50);
}

TEST_F(IdleShardsPart, ARequestIsRetainedForItsWholeWindowAfterASleep) {
  add_shards();
  tick(600);
  ASSERT_EQ(awake(), 0U);
  RequestWindow& window = shard(0).requests().window();
  RequestEntry entry;
  entry.retention_ms = 3'000;
  window.put({}, entry);
  tick(29);
  EXPECT_EQ(window.size(), 1U);
  tick();
  EXPECT_EQ(window.size(), 0U);
}

TEST_F(IdleShardsPart, OnlyAFullTickSumsTheSizesOfShards) {
  open_durable();
  shard(0).journal()->rows().put("a0", "key", "value");
  tick(3);
  shard(1).journal()->rows().put("a1", "key", "value");
  tick();
  const TypeCounters& counters = *ctx_.shards.find(type_)->plan.counters;
  EXPECT_EQ(counters.rows, 1U);
  ctx_.ticks.next_full = 0;
  tick();
  EXPECT_EQ(counters.rows, 2U);
}

TEST_F(IdleShardsPart, TheShardsOfASmallLaneNeverSleep) {
  ctx_.ticks.next_full = 0;
  open_durable();
  tick(10);
  EXPECT_EQ(visits_, 20);
}

}  // namespace
}  // namespace shoal::engine
