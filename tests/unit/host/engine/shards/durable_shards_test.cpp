// Goal: a shard whose log is revoked claims it again, unless another host has it. Method: fakes, driven by
// hand.
#include "host/engine/shards/durable_shards.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class DurableShardsPart : public LanePartTest {
 protected:
  void lose_log(journal::LogFailure why) {
    open_durable();
    tell("a0", "counts");
    messages_.run();
    poll_log();
    journal_.failure = why;
    journal_.fails_next = true;
    tell("a0", "lost");
    messages_.run();
    poll_log();
    EXPECT_EQ(ctx_.counters.shards_closed, 1U);
  }
};

TEST_F(DurableShardsPart, MessagesWaitUntilTheShardHasItsLogAgain) {
  lose_log(journal::LogFailure::storage);
  tell("a0", "waits");
  messages_.run();
  EXPECT_EQ(turns_.back(), "a0 lost");
  pass_ms(1'000);
  poll_log();
  messages_.run();
  EXPECT_EQ(ctx_.counters.shards_closed, 0U);
  EXPECT_EQ(shard().describe("a0").value(), "2") << "the one that counted, and the one that waited";
}

TEST_F(DurableShardsPart, AFailureIsShownUntilTheShardOpensOrCloses) {
  const ShardFailures& failures = ctx_.counters.shard_failures;
  lose_log(journal::LogFailure::storage);
  EXPECT_THAT(failures.summary().example, testing::HasSubstr("type fake shard 0: this host can no longer"));
  pass_ms(1'000);
  poll_log();
  EXPECT_EQ(failures.summary().count, 0U);
  journal_.fails_next = true;
  tell("a0", "lost");
  messages_.run();
  poll_log();
  EXPECT_EQ(failures.summary().count, 1U);
  durable_.begin_close(shard());
  EXPECT_EQ(failures.summary().count, 0U);
}

TEST_F(DurableShardsPart, AShardThatIsOpeningHasNotFailed) {
  journal_.holds_reads = true;
  open_durable();
  EXPECT_EQ(ctx_.counters.shards_closed, 2U);
  EXPECT_EQ(ctx_.counters.shard_failures.summary().count, 0U);
}

TEST_F(DurableShardsPart, OnlyTheOwnerOfALogCanProveItsOwnership) {
  TypePolicy policy;
  policy.is_exactly_once = true;
  open_durable(policy);
  journal_.failure = journal::LogFailure::newer_claim;
  for (const bool is_fenced : {false, true}) {
    journal_.fails_next = is_fenced;
    transaction_port_.events = {{TransactionEvent::Kind::prove_ownership, transaction_port_.streams.at(0)}};
    poll_log();
    EXPECT_EQ(transaction_port_.proofs, 1);
    EXPECT_EQ(shard().is_open(), !is_fenced);
  }
}

TEST_F(DurableShardsPart, AShardThatWaitsForThePreviousLeaseDelaysNoOtherShard) {
  MemoryJournal::Log& log = journal_.logs[{type_, ShardId{0}}];
  log.epoch = 1;
  log.lease_ms = 2000;
  TypePolicy policy;
  policy.durability = Durability::state;
  const LaneType& type = add_type(policy);
  durable_.add(type, ShardId{0}, journal::Decision{1, 1});
  durable_.add(type, ShardId{1}, std::nullopt);
  poll_log();
  ask("b1", "reply");
  messages_.run();
  poll_log();
  messages_.run();
  EXPECT_EQ(answers_, Lines{"b1"});
  EXPECT_FALSE(shard().is_open());
  EXPECT_EQ(durable_.next_due_ns(), now_ns_ + 1500 * ns_per_ms) << "it opens a little before the lease ends";
  pass_ms(1500);
  poll_log();
  EXPECT_TRUE(shard().is_open());
}

TEST_F(DurableShardsPart, ALongLogIsReplayedInSlices) {
  open_durable();
  for (int turn = 0; turn <= 500; ++turn) {
    journal_.failure = journal::LogFailure::storage;
    journal_.fails_next = turn == 500;
    tell("a0", "counts");
    messages_.run();
    poll_log();
  }
  pass_ms(1'000);
  ns_per_clock_read_ = ctx_.options.replay_slice.count() / 2;
  int rounds = 0;
  for (; !shard().is_open(); ++rounds) ASSERT_TRUE(durable_.poll()) << "the lane would sleep";
  EXPECT_GT(rounds, 5);
  tell("a0", "next");
  messages_.run();
  EXPECT_EQ(shard().describe("a0").value(), "501");
}

TEST_F(DurableShardsPart, AShardIsPrioritizedIfAMessageCameBeforeItsClaim) {
  lose_log(journal::LogFailure::storage);
  tell("a0", "waits");
  messages_.run();
  pass_ms(1'000);
  poll_log();
  EXPECT_EQ(journal_.prioritized, std::vector{shard().journal()->log_shard()});
}

TEST_F(DurableShardsPart, AShardIsPrioritizedIfAMessageComesDuringItsRecovery) {
  journal_.holds_reads = true;
  open_durable();
  EXPECT_TRUE(journal_.prioritized.empty());
  for (int i = 0; i < 2; ++i) tell("b1", "waits");
  messages_.run();
  EXPECT_EQ(journal_.prioritized, std::vector{shard(1).journal()->log_shard()});
}

TEST_F(DurableShardsPart, AShardThatAnotherHostHasStaysClosed) {
  lose_log(journal::LogFailure::newer_claim);
  pass_ms(60'000);
  poll_log();
  ask("a0", "reply");
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("another host has the log"));
}

TEST_F(DurableShardsPart, ALogThatCannotBeReadIsGivenBackWhenItsShardCloses) {
  lose_log(journal::LogFailure::storage);
  journal_.spoil(shard().journal()->log_shard());
  pass_ms(1'000);
  poll_log();
  ASSERT_TRUE(shard().journal()->is_given_up());
  durable_.begin_close(shard());
  for (const bool is_lease_over : {false, true}) {
    EXPECT_FALSE(durable_.close_log(shard(), now_ns_));
    poll_log();
    EXPECT_EQ(journal_.logs[shard().journal()->log_shard()].is_closed, is_lease_over);
    pass_ms(10'000);
  }
  EXPECT_TRUE(durable_.close_log(shard(), now_ns_));
}

}  // namespace
}  // namespace shoal::engine
