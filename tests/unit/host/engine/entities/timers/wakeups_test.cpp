// Goal: reminders and remembered entities run without a message. Method: the test answers for the store.

#include "host/engine/entities/timers/wakeups.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

Wakeups wakeups_of(FakeLife& fake) {
  return {fake.context, fake.entities, fake.activity, fake.waiting, fake.states, fake.snapshots, fake.life};
}

TEST(WakeupsPart, AReminderRunsAsSoonAsTheStateOfItsEntityHasArrived) {
  FakeLife fake(ShardKind::durable);
  Wakeups wakeups = wakeups_of(fake);
  Reminders& reminders = fake.context.journal->reminders();
  std::string content;
  append_content({}, content);
  reminders.apply("a", {"ring", 0, content});
  fake.states.ledger().note_in_store("a");
  wakeups.run_reminder(fake.turn, reminders.due(0).value());
  fake.states.fetch();
  EXPECT_EQ(fake.store.asked, Texts{"a"});
  wakeups.states_fetched(fake.turn, answer_of("a", "stored"));
  EXPECT_EQ(fake.object("a"), "stored");
  wakeups.run_reminder(fake.turn, reminders.due(0).value());
  EXPECT_EQ(fake.calls, Texts{"reminder a"});
  EXPECT_EQ(reminders.size(), 0U);
}

TEST(WakeupsPart, AReminderWaitsForAMessageThatCameWhileTheStateWasRead) {
  FakeLife fake(ShardKind::durable);
  Wakeups wakeups = wakeups_of(fake);
  Entity& entity = fake.snapshots.await_state(nullptr, "a", hash_of("a"));
  queue_tell(fake.waiting, fake.turn, entity, "waits");
  wakeups.states_fetched(fake.turn, answer_of("a", "stored"));
  fake.context.begin(fake.turn, SHOAL_PHASE_RECEIVE, entity);
  fake.context.prepare(fake.turn, entity, fake.entities.attachment_of(entity));
  ASSERT_EQ(fake.life.construct(fake.turn, entity).status, SHOAL_STATUS_OK);
  EXPECT_FALSE(wakeups.can_remind({"a", "ring", 0, {}}));
}

TEST(WakeupsPart, AnAlarmWhoseStateHasArrivedDoesNotWaitBehindThoseOfTheSameTime) {
  FakeLife fake(ShardKind::durable);
  Wakeups wakeups = wakeups_of(fake);
  Reminders& reminders = fake.context.journal->reminders();
  for (const char* id : {"a", "b", "c"}) {
    reminders.apply(id, {alarm_name, 5, ""});
    fake.states.ledger().note_in_store(id);
  }
  wakeups.set_watermark(6);
  wakeups.run_reminder(fake.turn, reminders.due(0).value());
  fake.states.fetch();
  wakeups.states_fetched(fake.turn, answer_of("a", "stored"));
  wakeups.run_reminder(fake.turn, reminders.due(0).value());
  EXPECT_EQ(reminders.due(0).value().entity, "a");
}

TEST(WakeupsPart, NoMoreStatesAreRequestedThanMayStayActive) {
  FakeLife fake(ShardKind::durable);
  fake.activity.set_active_max(4, fake.entities);
  Wakeups wakeups = wakeups_of(fake);
  Reminders& reminders = fake.context.journal->reminders();
  wakeups.set_watermark(6);
  for (const char* id : {"a", "b"}) {
    reminders.apply(id, {alarm_name, 5, ""});
    fake.states.ledger().note_in_store(id);
    EXPECT_FALSE(wakeups.awaits_many_states(0));
    wakeups.run_reminder(fake.turn, reminders.due(0).value());
  }
  EXPECT_TRUE(wakeups.awaits_many_states(0));
}

// The entity's message runs only after the rollback has ended, and the store has taken the converted state.
TEST(WakeupsPart, AFetchedStateIsConvertedBeforeItsGenerationEnds) {
  for (const bool arrives_first : {true, false}) {
    FakeLife fake(ShardKind::durable);
    Wakeups wakeups = wakeups_of(fake);
    Generations& generations = fake.memory.generations;
    const auto older = generations.shared(generations.old_side());
    generations.follow({older, newer_type(fake), 0});
    const auto stored = std::make_shared<const journal::ReadState>(journal::ReadState{"a", 1, 2, "stored"});
    Entity& entity = fake.snapshots.await_state(nullptr, "a", hash_of("a"));
    queue_tell(fake.waiting, fake.turn, entity, "waits");
    if (arrives_first) wakeups.states_fetched(fake.turn, {{}, {{"a", stored}}});
    StuckEntities stuck;
    fake.snapshots.append_checked(fake.turn, stored, stuck);
    if (!arrives_first) wakeups.states_fetched(fake.turn, {{}, {{"a", stored}}});
    fake.states.ledger().drop(1);
    generations.follow({older});
    fake.context.begin(fake.turn, SHOAL_PHASE_RECEIVE, entity);
    fake.context.prepare(fake.turn, entity, fake.entities.attachment_of(entity));
    ASSERT_EQ(fake.life.construct(fake.turn, entity).status, SHOAL_STATUS_OK);
    ASSERT_EQ(fake.snapshots.load(entity), std::nullopt) << arrives_first;
    EXPECT_EQ(fake.object("a"), "stored");
  }
}

TEST(WakeupsPart, OnlyRememberedEntitiesAreActiveAfterARecovery) {
  TypePolicy policy;
  policy.remembered_starts_a_second = 1;
  FakeLife fake(ShardKind::durable, policy);
  Wakeups wakeups = wakeups_of(fake);
  fake.make("stopped");
  fake.context.journal->remembered().add("a", hash_of("a"));
  wakeups.find_remembered(fake.turn);
  wakeups.start_remembered(
      fake.turn, 5, [] { return true; }, [](const TurnResult&) {});
  EXPECT_TRUE(fake.find("a"));
  EXPECT_FALSE(fake.find("stopped"));
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
