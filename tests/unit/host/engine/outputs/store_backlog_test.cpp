// Goal: the backlog of a state store stops turns, but later where the store cannot be written; recovered
// states stop only replays, and are written after them. Method: fakes, driven by hand.
#include "host/engine/outputs/store_backlog.hpp"
#include "tests/unit/host/engine/entities/shard_fakes.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using StoreBacklogPart = LanePartTest;

TEST_F(StoreBacklogPart, TheWiderBoundHoldsUntilTheStoreHasCaughtUp) {
  StoreBacklog& backlog = outflow_.backlog();
  ctx_.store = std::make_unique<shard_fakes::NotingStore>();
  backlog.set_unwritten_bytes_max(2 * ctx_.options.store_backlog_bytes_max);
  std::size_t& bytes = ctx_.shared_state.store_backlog = ctx_.options.store_backlog_bytes_max;
  EXPECT_FALSE(outflow_.capacity().for_record());
  backlog.store_stuck("the disk is full");
  EXPECT_TRUE(outflow_.capacity().for_record());
  backlog.store_goes_on();
  backlog.write();
  EXPECT_FALSE(backlog.is_full());
  --bytes;
  backlog.write();
  ++bytes;
  EXPECT_TRUE(backlog.is_full());
}

// Both shards have claimed their logs and opened their stores, and wait for the end of their reads.
class RecoveredBacklogPart : public LanePartTest {
 protected:
  RecoveredBacklogPart() {
    ctx_.store = std::make_unique<shard_fakes::NotingStore>();
    ctx_.shared_state.store = ctx_.store.get();
    journal_.holds_reads = true;
    open_durable();
    for (const std::uint32_t number : {0U, 1U}) shard(number).states().store_opened(std::nullopt);
  }

  shard_fakes::NotingStore& store() { return static_cast<shard_fakes::NotingStore&>(*ctx_.store); }
  void replay(const std::string& id, std::size_t bytes = 1) {
    shard().journal()->log_ownership().count_through(journal::Sequence{1});
    shard().states().ledger().put_recovered({id, 1, 1, std::string(bytes, 'x')}, hash_of(id));
    backlog_.replayed({});
  }
  void finish_recoveries() {
    journal_.holds_reads = false;
    poll_log();
  }

  StoreBacklog& backlog_ = outflow_.backlog();
};

TEST_F(RecoveredBacklogPart, AShardOpensBeforeItsStatesAreWritten) {
  for (const char* id : {"a0", "b0", "c0"}) replay(id, 600'000);
  backlog_.write();
  finish_recoveries();
  EXPECT_TRUE(shard().is_open());
  EXPECT_TRUE(store().writes.empty());
  backlog_.write();
  ASSERT_EQ(store().writes.size(), 2U);
  backlog_.written(shard(), store().writes[0].number);
  EXPECT_EQ(store().writes.size(), 3U) << "without waiting for the next tick";
}

TEST_F(RecoveredBacklogPart, TheStatesAreWrittenWhileNothingIsReplayed) {
  replay("a0");
  pass_ms(1'000);
  backlog_.write();
  EXPECT_EQ(store().writes.size(), 1U);
}

TEST_F(RecoveredBacklogPart, AFullBacklogPausesTheReplayButNoTurns) {
  replay("a0");
  EXPECT_EQ(journal_.chunks_given_back, 1);
  ctx_.shared_state.recovered_backlog += ctx_.options.recovered_backlog_bytes_max - 1;
  replay("b0");
  EXPECT_EQ(journal_.chunks_given_back, 1);
  EXPECT_TRUE(outflow_.capacity().for_record());
  ASSERT_EQ(store().writes.size(), 1U);
  backlog_.written(shard(), store().writes[0].number);
  backlog_.release_chunks();
  EXPECT_EQ(journal_.chunks_given_back, 2);
}

TEST_F(RecoveredBacklogPart, APartitionPausesOnlyWhenManyOfItsRecordsWaitForTheStore) {
  finish_recoveries();
  shard().states().ledger().note_in_store("a0");
  feed(Lines(2 * partition_store_reads_max, "counts"));
  for (std::size_t round = 0; round < 20; ++round) {
    records_.run();
    poll_log();
  }
  EXPECT_EQ(partition().retained_records(), partition_store_reads_max);
  EXPECT_EQ(store().asked, Lines{"a0"});
  shard().states_fetched(ctx_.turn, {{}, {{"a0", nullptr}}});
  EXPECT_EQ(sources_.readers().front()->blockers(partition()).first(), Blocker::none);
}

}  // namespace
}  // namespace shoal::engine
