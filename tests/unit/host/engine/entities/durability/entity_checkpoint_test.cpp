// Goal: a checkpoint ends only when it has every entity. Method: the test answers the store's walk.

#include "host/engine/entities/durability/entity_checkpoint.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct EntityCheckpointPart : testing::Test, FakeLife {
  EntityCheckpointPart() : FakeLife(ShardKind::durable) { context.journal->checkpoint().request(); }
  EntityCheckpoint checkpoint{context, entities, states, unrecovered, reloads, snapshots};
};

TEST_F(EntityCheckpointPart, ActiveEntitiesComeFirstAndOnlyOnce) {
  make("a", "new");
  checkpoint.write(100);
  EXPECT_EQ(store.walks, 0) << "the snapshot is not on its way to the store yet";
  count_log();
  states.write();
  checkpoint.write(100);
  checkpoint.states_walked({{}, {{"a", 1, 1, "old"}, {"b", 1, 1, "stored"}}, true});
  checkpoint.write(100);
  EXPECT_EQ(log.snapshots, (Texts{"a=new", "b=stored"}));
  EXPECT_FALSE(context.journal->checkpoint().is_under_way());
}

struct LargeEntityCheckpoint : EntityCheckpointPart {
  static constexpr std::size_t active = 5'000;

  LargeEntityCheckpoint() {
    for (std::size_t number = 0; number < active; ++number) make(std::to_string(number), "new");
  }
  // Writes the checkpoint and the store. Returns the number of states that the store gets.
  std::size_t write_all(std::vector<journal::ReadState> stored) {
    for (const journal::ReadState& state : stored) states.ledger().note_in_store(state.entity);
    const auto step = [this] {
      checkpoint.write(SIZE_MAX);
      count_log();
      states.write();
      states.written(store.writes.size());
    };
    step();
    step();
    checkpoint.states_walked({{}, std::move(stored), true});
    step();
    EXPECT_FALSE(context.journal->checkpoint().is_under_way());
    std::size_t written = 0;
    for (const journal::StoreWrite& write : store.writes) written += write.states.size();
    return written;
  }
  bool has_stored_checkpoint() const {
    return !store.writes.empty() && store.writes.back().mark.checkpoint_end.value > 0;
  }
};

TEST_F(LargeEntityCheckpoint, ManyActiveEntitiesAreNotCopiedAndTheStoreDoesNotClaimToHaveThem) {
  EXPECT_EQ(write_all({{"0", 1, 1, "old"}, {"inactive", 1, 1, "stored"}}), 0U);
  EXPECT_EQ(log.snapshots.size(), active + 1);
  EXPECT_EQ(log.snapshots.front(), "0=new");
  EXPECT_EQ(log.snapshots.back(), "inactive=stored");
  EXPECT_FALSE(has_stored_checkpoint());
}

TEST_F(LargeEntityCheckpoint, ActiveEntitiesAreCopiedIfMostStatesAreInTheStore) {
  std::vector<journal::ReadState> stored;
  for (std::size_t number = 0; number < 2 * active; ++number)
    stored.push_back({std::to_string(number), 1, 1, "old"});
  EXPECT_EQ(write_all(std::move(stored)), active);
  EXPECT_TRUE(has_stored_checkpoint());
}

TEST_F(LargeEntityCheckpoint, AnEntityThatLeavesDuringTheScanDoesNotGetItsOldState) {
  states.ledger().note_in_store("0");
  checkpoint.write(SIZE_MAX);
  life.unload(turn, *find("0"));
  checkpoint.states_walked({{}, {{"0", 1, 1, "old"}}, true});
  checkpoint.write(SIZE_MAX);
  EXPECT_EQ(log.snapshots.size(), active);
  EXPECT_FALSE(context.journal->checkpoint().is_under_way());
}

TEST_F(LargeEntityCheckpoint, AStepCountsTheOverheadOfSmallSnapshots) {
  checkpoint.write(5'000);
  EXPECT_LE(log.snapshots.size(), 100U);
}

TEST_F(LargeEntityCheckpoint, NewEntitiesDoNotProlongIt) {
  checkpoint.write(100);
  make("later");
  checkpoint.write(SIZE_MAX);
  EXPECT_EQ(log.snapshots.size(), active);
}

// Each test gives the shard about as much state as the log has.
struct GrowingShard : testing::Test, FakeLife {
  static constexpr std::size_t count = 5'000;

  GrowingShard() : FakeLife(ShardKind::durable) {}
  void expect_checkpoint_at_twice_the_state() {
    Checkpoint& due = context.journal->checkpoint();
    for (const bool begins : {false, true}) {
      due.replayed({}, count * value.size() * (begins ? 2 : 1));
      ASSERT_TRUE(due.is_due());
      checkpoint.write(100);
      EXPECT_EQ(due.is_under_way(), begins);
    }
  }

  const std::string value = std::string(1'000, 'x');
  EntityCheckpoint checkpoint{context, entities, states, unrecovered, reloads, snapshots};
};

TEST_F(GrowingShard, ActiveEntitiesPostponeACheckpointButAHugeOneCountsLikeTheOthers) {
  for (std::size_t number = 0; number < count; ++number) {
    DurableState& state = ShardEntities::durable(make(std::to_string(number)));
    state.is_uncounted = true;
    state.state_bytes = number < count / 10 ? 1'000'000 : 1'000;
  }
  expect_checkpoint_at_twice_the_state();
}

TEST_F(GrowingShard, StoredStatesPostponeACheckpoint) {
  for (std::size_t number = 0; number < count; ++number) {
    const std::string id = std::to_string(number);
    const journal::StoredState stored{id, 1, 1, value};
    ASSERT_TRUE(store.content.write(context.journal->log_shard(), {{&stored, 1}}, {}));
    states.ledger().note_in_store(id);
  }
  expect_checkpoint_at_twice_the_state();
}

TEST_F(GrowingShard, RowsPostponeACheckpoint) {
  for (std::size_t number = 0; number < count; ++number)
    context.journal->rows().put("a", std::to_string(number), value);
  expect_checkpoint_at_twice_the_state();
}

// The scan has seen "a", and has missed "b". Both are erased after the checkpoint has begun.
TEST_F(EntityCheckpointPart, EntitiesThatAreErasedDuringTheScanAreNeitherWrittenNorMissed) {
  for (const char* id : {"a", "b", "c"}) states.ledger().note_in_store(id);
  checkpoint.write(100);
  life.erased("a");
  life.erased("b");
  states.retain({"a", 1, 1, "successor"}, hash_of("a"), 1);
  checkpoint.states_walked({{}, {{"a", 9, 1, "erased"}, {"c", 1, 1, "stored"}}, true});
  checkpoint.write(100);
  EXPECT_EQ(log.snapshots, Texts{"c=stored"});
  EXPECT_EQ(store.discarded, "");
  EXPECT_FALSE(context.journal->checkpoint().is_under_way());
}

TEST_F(EntityCheckpointPart, AWalkThatMissesAStateDiscardsTheStore) {
  states.ledger().note_in_store("a");
  checkpoint.write(100);
  checkpoint.states_walked({{}, {}, true});
  checkpoint.write(100);
  EXPECT_EQ(store.discarded, "it has lost 1 of 1 states");
  EXPECT_TRUE(context.journal->checkpoint().is_under_way());
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
