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

// Offers a copy of 1 microsecond at each microsecond of one second, and returns how many are made.
int copies_in_a_second(StateCopy& copy, std::int64_t from_ns, std::size_t state_bytes) {
  int copies = 0;
  for (std::int64_t now_ns = from_ns; now_ns < from_ns + 1'000 * ns_per_ms; now_ns += 1'000) {
    if (!copy.is_affordable(now_ns, state_bytes)) continue;
    copy.charge(now_ns, now_ns + 1'000);
    ++copies;
  }
  return copies;
}

TEST(EntitySnapshotsPart, CopiesTakeAFiftiethOfTheTime) {
  StateCopy copy;
  EXPECT_EQ(copies_in_a_second(copy, 0, 100), 20'000);
  EXPECT_EQ(copies_in_a_second(copy, 60'000 * ns_per_ms, 100), 22'000) << "an idle minute saves up 100 ms";
}

TEST(EntitySnapshotsPart, LargeStatesAreCopiedOnlyAfterAReadOfTheLog) {
  FakeLife fake(ShardKind::durable);
  StateCopy& copy = fake.memory.state_copy;
  EXPECT_EQ(copies_in_a_second(copy, 0, 100'000), 0);
  Entity& entity = fake.make("a", std::string(500'000, 'x'));
  fake.context.journal->checkpoint().replayed(journal::RecordHeader{}, 5'000'000);
  fake.life.own_ended(fake.turn, entity, SHOAL_STATUS_FAILED);
  EXPECT_EQ(copies_in_a_second(copy, 0, 100'000), 5'000);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
