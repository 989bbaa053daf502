// Goal: a checkpoint ends only when it has every entity. Method: the test answers the store's walk.

#include "host/lanes/entities/entity_checkpoint.hpp"

#include "tests/unit/host/lanes/entities/shard_fakes.hpp"

namespace shoal::lanes::shard_fakes {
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

// The scan has seen "a", and has missed "b". Both are erased after the checkpoint has begun.
TEST_F(EntityCheckpointPart, EntitiesThatAreErasedDuringTheScanAreNeitherWrittenNorMissed) {
  for (const char* id : {"a", "b", "c"}) states.ledger().note_in_store(hash_of(id));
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
  states.ledger().note_in_store(1);
  checkpoint.write(100);
  checkpoint.states_walked({{}, {}, true});
  checkpoint.write(100);
  EXPECT_EQ(store.discarded, "it has lost 1 of 1 states");
  EXPECT_TRUE(context.journal->checkpoint().is_under_way());
}

}  // namespace
}  // namespace shoal::lanes::shard_fakes
