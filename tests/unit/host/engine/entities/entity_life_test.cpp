// Goal: an entity's end or failure leads to the right mode. Method: turns whose status the test gives.

#include "host/engine/entities/entity_life.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(EntityLifePart, AStashedMessageGoesToTheNextIncarnation) {
  FakeLife fake;
  Entity& entity = fake.make("a");
  const EntityRef first = fake.context.ref_of(entity);
  fake.waiting.stash(fake.turn, fake.entities.attach(entity), tell_of(""));
  fake.life.leave(fake.turn, entity, SHOAL_STOP_REASON_STOPPED);
  EXPECT_EQ(fake.calls, Texts{"stop a"});
  EXPECT_FALSE(fake.life.take_waiting(first));
  EXPECT_TRUE(fake.life.take_waiting(fake.shared_state.ready.at(0)));
}

TEST(EntityLifePart, MessagesWaitWhileAFailedEntityBacksOff) {
  TypePolicy policy;
  policy.failure.on_failure = OnFailure::restart;
  FakeLife fake(ShardKind::plain, policy);
  Entity& entity = fake.make("a");
  fake.life.own_ended(fake.turn, entity, SHOAL_STATUS_FAILED);
  queue_tell(fake.waiting, fake.turn, entity, "");
  EXPECT_FALSE(fake.life.take_waiting(fake.context.ref_of(entity)));
  EXPECT_EQ(fake.shared_state.timers.size(), 1U);
  EXPECT_EQ(fake.memory.entities(), 0U);
}

TEST(EntityLifePart, ADurableEntityThatFailsIsReloaded) {
  FakeLife fake(ShardKind::durable);
  fake.life.own_ended(fake.turn, fake.make("a", "spoilt"), SHOAL_STATUS_FAILED);
  EXPECT_TRUE(fake.reloads.is_due());
  EXPECT_FALSE(fake.states.ledger().find("a"));
}

// An event-sourced entity cannot show that it is unchanged.
TEST(EntityLifePart, AnUnchangedStateIsKeptAfterAFailure) {
  for (const Durability durability : {Durability::state, Durability::events}) {
    TypePolicy policy;
    policy.durability = durability;
    FakeLife fake(ShardKind::durable, policy);
    Entity& entity = fake.make("a", "intact");
    ShardEntities::durable(entity).saved_hash = state_hash("intact", 1);
    fake.life.own_ended(fake.turn, entity, SHOAL_STATUS_FAILED);
    const journal::SharedState kept = fake.states.ledger().find("a");
    EXPECT_EQ(kept ? kept->bytes : "", durability == Durability::state ? "intact" : "");
    EXPECT_EQ(fake.reloads.is_due(), durability == Durability::events);
  }
}

TEST(EntityLifePart, AFailedEntityDoesNotGetTheCopyOfAnother) {
  FakeLife fake(ShardKind::durable);
  Entity& other = fake.make("other", "foreign");
  fake.snapshots.retain(fake.turn, other);
  EXPECT_FALSE(fake.snapshots.load(other));
  fake.life.own_ended(fake.turn, fake.make("a", "spoilt"), SHOAL_STATUS_FAILED);
  EXPECT_FALSE(fake.states.ledger().find("a"));
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
