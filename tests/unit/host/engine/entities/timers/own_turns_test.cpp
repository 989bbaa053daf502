// Goal: timers and the stop message run when they may. Method: timers are fired by hand.

#include "host/engine/entities/timers/own_turns.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

TEST(OwnTurnsPart, AStoppingEntityGetsItsMessageOnceAndEndsAtItsTimeout) {
  TypePolicy policy;
  policy.stop_message = modules::message_number("note");
  FakeLife fake(ShardKind::plain, policy);
  OwnTurns own(fake.context, fake.entities, fake.timers, fake.waiting, fake.life);
  fake.life.leave(fake.turn, fake.make("a"), SHOAL_STOP_REASON_PASSIVATED);
  const EntityRef ref = fake.shared_state.ready.at(0);
  own.run_stop_message(fake.turn, ref);
  own.run_stop_message(fake.turn, ref);
  own.run_timer(fake.turn, fake.next_timer());
  EXPECT_EQ(fake.calls, (Texts{"receive a", "stop a"}));
}

TEST(OwnTurnsPart, ATimerWaitsUntilTheLogHasBeenRead) {
  FakeLife fake(ShardKind::recovering);
  OwnTurns own(fake.context, fake.entities, fake.timers, fake.waiting, fake.life);
  Entity& entity = fake.make("a");
  TimerChange once;
  fake.timers.change(fake.turn, entity, fake.entities.attach(entity), once);
  own.run_timer(fake.turn, fake.next_timer());
  EXPECT_TRUE(fake.calls.empty());
  fake.context.journal->recovered();
  own.run_timer(fake.turn, fake.next_timer());
  EXPECT_EQ(fake.calls, Texts{"timer a"});
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
