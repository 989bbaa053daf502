// Goal: nothing of a batch leaves before it counts, or after its shard has lost its log. Method: fakes,
// driven by hand.
#include "host/engine/outputs/durable_batches.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class DurableBatchesPart : public LanePartTest {
 protected:
  DurableBatches& batches_ = outflow_.batches();
};

TEST_F(DurableBatchesPart, AnEmitWaitsForItsCommitAndThenForTheProducer) {
  open_durable();
  feed({"emit"});
  records_.run();
  EXPECT_TRUE(batches_.release_committed());
  EXPECT_EQ(batches_.delay_ns(now_ns_ + 7), 7);
  EXPECT_EQ(producer_.values, Lines{});
  producer_.status = kafka::SendStatus::queue_full;
  poll_log();
  EXPECT_FALSE(batches_.release_committed());
  EXPECT_EQ(counters_->done, 0U);
  producer_.status = kafka::SendStatus::sent;
  EXPECT_TRUE(batches_.release_committed());
  EXPECT_EQ(producer_.values, Lines{"a0"});
  EXPECT_EQ(counters_->done, 1U);
}

TEST_F(DurableBatchesPart, OneCommitRenewsAllExpiredLeases) {
  open_durable();
  pass_ms(60'000);
  const std::uint64_t before = shard(0).journal()->appended() + shard(1).journal()->appended();
  for (const std::uint32_t number : {0U, 1U, 0U, 1U}) {
    ShardJournal* journal = shard(number).journal();
    ctx_.held.add_part(*journal, journal->ownership(), {});
    batches_.submit();
  }
  batches_.release_committed();
  EXPECT_EQ(shard(0).journal()->appended() + shard(1).journal()->appended(), before + 2);
  EXPECT_EQ(ctx_.held.parts(), 4U);
  poll_log();
  EXPECT_TRUE(ctx_.held.empty());
}

TEST_F(DurableBatchesPart, TheAskerOfALostBatchIsToldSo) {
  open_durable();
  journal_.fails_next = true;
  ask("a0", "reply");
  messages_.run();
  poll_log();
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("lost its log before the turn was committed"));
}

TEST_F(DurableBatchesPart, TheBatchesThatWaitAreBounded) {
  open_durable();
  for (int i = 0; i < 1'100; ++i) tell("a0", "x");
  while (messages_.run()) continue;
  EXPECT_TRUE(batches_.is_full());
  EXPECT_EQ(turns_.size(), 1'024U);
  poll_log();
  EXPECT_TRUE(outflow_.capacity().for_message());
}

}  // namespace
}  // namespace shoal::engine
