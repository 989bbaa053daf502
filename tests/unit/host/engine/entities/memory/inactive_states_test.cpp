// Goal: the store gets only what counts, and states are freed in slices. Method: a store that notes its
// writes.

#include "host/engine/entities/memory/inactive_states.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct InactiveStatesPart : testing::Test, FakeContext {
  InactiveStatesPart() : FakeContext(ShardKind::durable) { states.store_opened(std::nullopt); }
  InactiveStates states{context};
};

TEST_F(InactiveStatesPart, AStateAndItsCheckpointGoToTheStoreWhenTheyCount) {
  states.retain({"a", 1, 1, "x"}, hash_of("a"), StoredStates::not_appended);
  EXPECT_EQ(listed(ShardList::to_stamp), 1U);
  context.journal->append_snapshot({"a", 1, 1, "x"});
  states.stamp();
  states.checkpoint_appended(journal::Sequence{5});
  states.write();
  EXPECT_TRUE(store.writes.empty());
  count_log();
  states.write();
  ASSERT_EQ(store.writes.size(), 1U);
  EXPECT_EQ(store.writes[0].mark.checkpoint_end.value, log.last);
  EXPECT_FALSE(states.ledger().is_in_store("a", hash_of("a")));
  states.written(store.writes[0].number);
  EXPECT_TRUE(states.ledger().is_in_store("a", hash_of("a")));
}

TEST_F(InactiveStatesPart, ALargeBacklogIsWrittenAFewWritesAtATime) {
  const std::string large(600'000, 'x');
  for (const char* id : {"a", "b", "c"}) states.retain({id, 1, 1, large}, hash_of(id), 1);
  count_log();
  states.write();
  states.write();
  ASSERT_EQ(store.writes.size(), 2U);
  EXPECT_TRUE(states.is_behind());
  states.written(store.writes[1].number);
  states.write();
  EXPECT_EQ(store.writes.size(), 3U);
  EXPECT_FALSE(states.is_behind());
}

TEST_F(InactiveStatesPart, StatesAreDroppedInSlices) {
  for (std::size_t i = 0; i <= InactiveStates::dropped_at_once; ++i)
    states.retain({std::to_string(i), 1, 1, ""}, hash_of(std::to_string(i)), 1);
  EXPECT_FALSE(states.drop_some());
  EXPECT_FALSE(states.is_store_open());
  EXPECT_TRUE(states.drop_some());
  EXPECT_EQ(shared_state.store_backlog, 0U);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
