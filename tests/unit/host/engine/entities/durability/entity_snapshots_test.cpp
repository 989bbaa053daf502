// Goal: a state becomes bytes and comes back, or its trouble is noted. Method: entities whose state is a
// string.

#include "host/engine/entities/durability/entity_snapshots.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(EntitySnapshotsPart, ARetainedStateIsLoadedUnlessItsVersionIsNewer) {
  FakeLife fake(ShardKind::durable);
  Entity& entity = fake.make("a", "kept");
  fake.snapshots.retain(fake.turn, entity);
  fake.object("a").clear();
  EXPECT_FALSE(fake.snapshots.load(entity));
  EXPECT_EQ(fake.object("a"), "kept");
  fake.states.retain({"a", 2, 9, "newer"}, entity.hash(), 1);
  EXPECT_EQ(fake.snapshots.load(entity).value(), 9U);
}

TEST(EntitySnapshotsPart, AStateTooLargeForASnapshotKeepsTheWholeLog) {
  FakeLife fake(ShardKind::durable);
  fake.snapshots.append_active(fake.make("a", "x"), EntitySnapshots::Target::log_and_store);
  fake.snapshots.append_active(fake.make("b", std::string(journal::joined_record_bytes_max, 'x')),
                               EntitySnapshots::Target::log_and_store);
  EXPECT_EQ(fake.log.snapshots, Texts{"a=x"});
  EXPECT_TRUE(fake.unrecovered.needs_whole_log());
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
