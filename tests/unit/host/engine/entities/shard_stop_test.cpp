// Goal: a closing shard ends its entities in slices. Method: a slice that allows one entity.

#include "host/engine/entities/shard_stop.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(ShardStopPart, EntitiesEndInSlicesWithLastTurnsOnlyInAnOpenShard) {
  for (const ShardKind kind : {ShardKind::durable, ShardKind::recovering}) {
    FakeLife fake(kind);
    ShardStop stop(fake.context, fake.entities, fake.waiting, fake.life);
    fake.waiting.stash(fake.turn, fake.entities.attach(fake.make("a")), tell_of(""));
    fake.make("b");
    int dropped = 0;
    stop.begin(SHOAL_STOP_REASON_SHUTDOWN, [&](const Input&) { ++dropped; });
    EXPECT_EQ(fake.life.check_new(fake.turn, "c"), DeadLetterReason::no_shard);
    EXPECT_FALSE(stop.stop_some(fake.turn, [&] { return dropped == 0; }));
    EXPECT_EQ(fake.memory.entities(), 1U);
    EXPECT_TRUE(stop.stop_some(fake.turn, [] { return true; }));
    EXPECT_EQ(fake.calls.size(), kind == ShardKind::durable ? 2U : 0U);
  }
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
