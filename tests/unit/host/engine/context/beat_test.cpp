// Goal: a type's beat is long only while nobody waits for it. Method: fakes, and a clock that the test sets.
#include "host/engine/context/beat.hpp"

#include "host/api/captured_turns.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class BeatTest : public LanePartTest {
 protected:
  BeatTest() {
    ctx_.table.sinks.set_sinks({});
    pass_ms(60'000);
  }

  void settle() {
    while (messages_.run()) poll_log();
  }
  std::int64_t beat_ms() const { return beat_of(ctx_, *ctx_.shards.find(type_)).count(); }

  TypePolicy paced_ = [] {
    TypePolicy policy;
    policy.durability = Durability::state;
    policy.intervals = {50 * ns_per_ms, 200 * ns_per_ms, 2'000 * ns_per_ms};
    return policy;
  }();
};

TEST_F(BeatTest, AnAskShortensItForSomeSeconds) {
  open_durable(paced_);
  tell("a0", "tell");
  settle();
  EXPECT_EQ(beat_ms(), 200);
  ask("a0", "reply");
  settle();
  EXPECT_EQ(answers_, Lines{"a0"});
  pass_ms(8'000);
  EXPECT_EQ(beat_ms(), 50);
  pass_ms(2'000);
  EXPECT_EQ(beat_ms(), 200);
}

TEST_F(BeatTest, AnAcknowledgementPassesAWaiterUpstream) {
  open_durable(paced_);
  const auto acknowledge_with = [this](std::uint8_t age_s) {
    const TellMark mark{.peer_type = type_, .peer_shard = ShardId{1}, .unawaited_s = age_s};
    EnvelopeBuffer envelopes;
    tells_.run_acknowledgement(
        envelopes.add({.kind = EnvelopeKind::acknowledgement, .type = type_, .tell = &mark}));
    return beat_ms();
  };
  EXPECT_EQ(acknowledge_with(awaited_for_s), 200);
  EXPECT_EQ(acknowledge_with(0), 50);
  EXPECT_EQ(acknowledge_with(awaited_for_s), 50) << "one awaited receiver is enough";
}

TEST_F(BeatTest, ATypeThatTellsItselfDoesNotStayAwaited) {
  open_durable(paced_);
  note_waiter(ctx_, type_);
  for (int round = 0; round < 100; ++round) {
    tell("a0", "tell");
    settle();
    pass_ms(100);
  }
  EXPECT_EQ(ctx_.counters.tells_resent, 0U);
  EXPECT_EQ(beat_ms(), 200);
}

TEST_F(BeatTest, AWatchOrASinkKeepsTheLatency) {
  open_durable(paced_);
  ASSERT_TRUE(ctx_.shared_state.watches.poll(shard().type(), ShardId{0}, "a0", {}, now_ns_));
  EXPECT_EQ(beat_ms(), 50);
  pass_ms(60'000);
  ctx_.shared_state.watches.expire(now_ns_, [](TypeNumber, ShardId) { return true; });
  EXPECT_EQ(beat_ms(), 200);
  ctx_.table.sinks.set_sinks({0});
  EXPECT_EQ(beat_ms(), 50);
}

TEST_F(BeatTest, SomeTypesAreAlwaysAwaited) {
  EXPECT_EQ(unawaited_s(ctx_, add_type(paced_)), awaited_for_s);
  std::vector<TypePolicy> policies(4, paced_);
  policies[0].durability = Durability::none;
  policies[1].is_timed = true;
  policies[2].replica_bytes_max = 1;
  policies[3].intervals = {};
  for (const TypePolicy& policy : policies) EXPECT_EQ(unawaited_s(ctx_, add_type(policy)), 0);
}

}  // namespace
}  // namespace shoal::engine
