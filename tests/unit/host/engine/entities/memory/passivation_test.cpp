// Goal: entities leave when idle or too many, unless messages wait. Method: two entities, and a clock that
// jumps.

#include "host/engine/entities/memory/passivation.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

bool has_capacity() { return true; }

TEST(PassivationPart, AnIdleEntityLeavesUnlessAMessageWaits) {
  TypePolicy policy;
  policy.passivate_after = std::chrono::seconds(1);
  FakeLife fake(ShardKind::plain, policy);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  fake.waiting.stash(fake.turn, fake.entities.attach(fake.make("a")), tell_of(""));
  fake.make("b");
  fake.set_time(2'000);
  passivation.passivate_idle(fake.turn, has_capacity);
  EXPECT_EQ(fake.calls, Texts{"stop b"});
}

TEST(PassivationPart, AnEntityIsEvictedWithoutALastTurnWhileTheLogIsRead) {
  FakeLife fake(ShardKind::recovering);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  passivation.set_active_max(1);
  fake.make("a");
  fake.make("b");
  std::uint32_t tries = 10;
  EXPECT_EQ(passivation.evict(fake.turn, tries, [] { return false; }), 0U);
  EXPECT_EQ(passivation.evict(fake.turn, tries, has_capacity), 1U);
  EXPECT_TRUE(fake.calls.empty());
  EXPECT_TRUE(fake.states.ledger().find("a"));
}

TEST(PassivationPart, PressureSparesReferencedEntitiesAndThoseWithTimers) {
  TypePolicy policy;
  policy.keeps_timers = true;
  FakeLife fake(ShardKind::plain, policy);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  fake.activity.touch(fake.turn, fake.make("used"));
  fake.entities.attach(fake.make("timed")).receive_timeout = std::chrono::seconds(1);
  fake.make("idle");
  passivation.set_pressure_max(2, 0);
  EXPECT_EQ(passivation.shed(fake.turn, 10, has_capacity), 1U);
  EXPECT_EQ(fake.calls, Texts{"stop idle"});
}

TEST(PassivationPart, ALowerLimitShrinksADurableTableDownToTheFloor) {
  FakeLife fake(ShardKind::recovering);
  Passivation passivation(fake.context, fake.entities, fake.activity, fake.life);
  for (int number = 0; number < 4'000; ++number) fake.make(std::to_string(number));
  passivation.set_pressure_max(0, 100'000);
  while (passivation.shed(fake.turn, 100, has_capacity) > 0) continue;
  EXPECT_GT(passivation.active(), 100U);
  EXPECT_LT(passivation.active(), 1'000U);
  EXPECT_LT(fake.entities.block_count(), 2'000U);
  for (int number = 0; number < 4'000; ++number) {
    const std::string id = std::to_string(number);
    ASSERT_NE(fake.find(id) == nullptr, fake.states.ledger().find(id) == nullptr) << id;
  }
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
