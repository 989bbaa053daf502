// Goal: entities leave when idle or too many, unless messages wait. Method: two entities, and a clock that
// jumps.

#include "host/engine/entities/memory/passivation.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(PassivationPart, AnIdleEntityLeavesUnlessAMessageWaits) {
  TypePolicy policy;
  policy.passivate_after = std::chrono::seconds(1);
  FakeLife fake(ShardKind::plain, policy);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  fake.waiting.stash(fake.turn, fake.entities.attach(fake.make("a")), tell_of(""));
  fake.make("b");
  fake.set_time(2'000);
  passivation.passivate_idle(fake.turn);
  EXPECT_EQ(fake.calls, Texts{"stop b"});
}

TEST(PassivationPart, AnEntityIsEvictedWithoutALastTurnWhileTheLogIsRead) {
  FakeLife fake(ShardKind::recovering);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  passivation.set_active_max(1);
  fake.make("a");
  fake.make("b");
  std::uint32_t tries = 10;
  EXPECT_EQ(passivation.evict(fake.turn, tries), 1U);
  EXPECT_TRUE(fake.calls.empty());
  EXPECT_TRUE(fake.states.ledger().find("a"));
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
