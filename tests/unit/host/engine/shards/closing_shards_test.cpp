// Goal: a shard closes in slices, within the limit for its records, and leaves nothing behind. Method:
// fakes, driven by hand.
#include "host/engine/shards/closing_shards.hpp"

#include <cstdint>

#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class ClosingShardsPart : public LanePartTest {
 protected:
  void close(Shard& one) {
    closing_.close(one, std::chrono::milliseconds(50),
                   [this](ClosedShard closed) { closed_.push_back(std::move(closed)); });
  }

  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};
  std::vector<ClosedShard> closed_;
};

TEST_F(ClosingShardsPart, RecordsThatDoNotFinishWithinTheLimitAreReadAgain) {
  add_shards();
  feed({"timer", "stash"});
  records_.run();
  ask("b0", "stash");
  messages_.run();
  close(shard());
  EXPECT_FALSE(closing_.run());
  pass_ms(50);
  while (closing_.run()) continue;
  EXPECT_EQ(closed_.at(0).sources.at(0).partitions.at(0).start, Offset{1});
  EXPECT_EQ(topic_.committed, 1);
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr(why_closing));
  EXPECT_EQ(ctx_.shared_state.timers.size(), 0U);
  EXPECT_EQ(ctx_.shards.find(type_, ShardId{0}), nullptr);
}

TEST_F(ClosingShardsPart, TheRestOfASlowBatchDoesNotDelayTheClose) {
  add_shards();
  ns_per_turn_ = 10 * ns_per_ms;
  feed({"1", "2", "3"});
  records_.run();
  close(shard());
  while (records_.run() || closing_.run()) continue;
  EXPECT_EQ(turns_, (Lines{"a0 1", "a0 on_stop"}));
  EXPECT_EQ(closed_.at(0).sources.at(0).partitions.at(0).start, Offset{1});
}

TEST_F(ClosingShardsPart, ShardsShareASliceAndTheLaneDoesNotSleepBetweenTwo) {
  add_shards();
  for (int id = 0; id < 1'000; ++id) tell(std::to_string(id), "x");
  while (messages_.run()) continue;
  close(shard(0));
  close(shard(1));
  ns_per_clock_read_ = 20'000;
  while (closed_.size() < 2) {
    const std::int64_t before_ns = now_ns_;
    ASSERT_TRUE(closing_.run());
    EXPECT_LT(now_ns_ - before_ns, 2 * ClosingShards::slice_ns);
  }
  EXPECT_EQ(turns_.size(), 2'000U) << "each has had its last turn";
}

TEST_F(ClosingShardsPart, TellsThatKeepComingDoNotHoldAShardOpen) {
  open_durable();
  tell("a0", "tell");
  messages_.run();
  close(shard(1));
  for (int round = 0; round < 5; ++round) {
    poll_log();
    tell("a0", "tell");
    messages_.run();
    closing_.run();
  }
  EXPECT_EQ(closed_.size(), 1U);
}

TEST_F(ClosingShardsPart, ALogClosesBehindWhatIsCommitted) {
  open_durable();
  const journal::LogShard log = shard().journal()->log_shard();
  ask("a0", "reply");
  messages_.run();
  close(shard());
  closing_.run();
  EXPECT_FALSE(journal_.logs[log].is_closed);
  while (durable_.poll()) closing_.run();
  messages_.run();
  EXPECT_EQ(answers_, Lines{"a0"});
  EXPECT_TRUE(journal_.logs[log].is_closed);
  EXPECT_EQ(closed_.size(), 1U);
}

// The shard is closing, and Kafka has not committed its emit for 5 s.
class LastTransactionPart : public ClosingShardsPart {
 protected:
  void SetUp() override {
    TypePolicy policy;
    policy.is_exactly_once = true;
    open_durable(policy);
    tell("a0", "emit");
    messages_.run();
    poll_log();
    close(shard());
    ASSERT_FALSE(closes_after_ms(0));
    ASSERT_FALSE(closes_after_ms(5'000));
  }
  bool closes_after_ms(std::int64_t ms) {
    pass_ms(ms);
    while (closing_.run() || durable_.poll()) continue;
    return !closed_.empty();
  }
};

TEST_F(LastTransactionPart, TheLogClosesWhenItIsCommitted) {
  transaction_port_.events = {
      {TransactionEvent::Kind::committed, transaction_port_.streams.at(0), "", transaction_port_.submitted}};
  EXPECT_TRUE(closes_after_ms(0));
}

TEST_F(LastTransactionPart, AStalledOneIsLeftToTheNextHome) {
  transaction_port_.events = {{TransactionEvent::Kind::stalled, transaction_port_.streams.at(0), "no right"}};
  EXPECT_TRUE(closes_after_ms(0));
}

TEST_F(LastTransactionPart, TheWaitEndsBeforeTheHandoverIsOverdue) { EXPECT_TRUE(closes_after_ms(2'500)); }

}  // namespace
}  // namespace shoal::engine
