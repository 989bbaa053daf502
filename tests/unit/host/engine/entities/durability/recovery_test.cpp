// Goal: events and stored states make an entity what it was. Method: records of one event each, written by
// hand.

#include "host/engine/entities/durability/recovery.hpp"

#include "host/engine/entities/shard_stop.hpp"
#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct RecoveryPart : testing::Test, FakeLife {
  RecoveryPart() : FakeLife(ShardKind::recovering) {}
  void replay(std::string_view id, std::uint64_t revision, std::string_view text) {
    const journal::Event event{context.generations().old_type().events[0].number, event_version, text};
    journal::Record record{{}, journal::TurnRecord{id, revision, 1, {&event, 1}, {}}};
    record.header.sequence = journal::Sequence{revision};
    recovery.replay(turn, record);
  }
  std::uint32_t event_version = 1;
  Recovery recovery{context, entities, states, unrecovered, reloads, snapshots, switches, life};
};

TEST_F(RecoveryPart, EventsContinueTheStoredStateAndAreAppliedOnce) {
  const journal::StoredState stored{"a", 1, 1, "X"};
  ASSERT_TRUE(store.content.write(context.journal->log_shard(), {{&stored, 1}}, {}));
  states.ledger().note_in_store("a");
  replay("a", 1, "x");
  replay("a", 2, "y");
  replay("a", 3, "z");
  EXPECT_EQ(object("a"), "Xyz");
  EXPECT_TRUE(recovery.has_found_all(turn));
}

TEST_F(RecoveryPart, AFailedReadOfAStateDiscardsTheStore) {
  replay("b", 1, "x");
  store.content.is_damaged = true;
  replay("a", 2, "y");
  EXPECT_FALSE(recovery.has_found_all(turn));
  EXPECT_EQ(store.discarded, "damaged");
  EXPECT_TRUE(unrecovered.all().empty());
}

TEST_F(RecoveryPart, EventsWithoutTheirStateDiscardTheStore) {
  replay("b", 1, "x");
  replay("a", 2, "y");
  EXPECT_FALSE(recovery.has_found_all(turn));
  EXPECT_EQ(store.discarded, "it has lost the state of entity a");
}

TEST_F(RecoveryPart, AnUnknownEventStopsItsEntityAndAForeignIdIsNamed) {
  event_version = 2;
  replay("a", 1, "x");
  EXPECT_EQ(life.check_new(turn, "a"), DeadLetterReason::unreadable);
  EXPECT_TRUE(unrecovered.needs_whole_log());
  replay("-b", 1, "x");
  EXPECT_TRUE(recovery.misplaced().starts_with("this shard holds the state of entity -b"));
}

TEST_F(RecoveryPart, WithoutItsIdsAShardReadsOnlyTheSnapshotsThatItMayHaveStored) {
  states.store_opened(std::nullopt);
  const auto replay_snapshots = [this](int first, int end) {
    for (int number = first; number < end; ++number)
      recovery.replay(turn, {{}, journal::Snapshot{{std::to_string(number), 1, 1, "old"}, {}}});
  };
  const auto store_all = [this] {
    count_log();
    states.write();
    states.written(store.writes.back().number);
  };
  replay_snapshots(0, 500);
  const journal::StoredState newer[] = {{"before", 2, 1, "new"}, {"after", 2, 1, "new"}};
  ASSERT_TRUE(store.content.write(context.journal->log_shard(), {newer}, {}));
  recovery.replay(turn, {{}, journal::States{{&newer[0], 1}, {}}});
  store_all();
  states.forget_ids();
  ASSERT_FALSE(states.ledger().knows_ids());
  recovery.replay(turn, {{}, journal::States{{&newer[1], 1}, {}}});
  store_all();
  replay_snapshots(500, 2'500);
  EXPECT_LT(store.content.reads, 50U);
  for (const char* id : {"before", "after"}) {
    recovery.replay(turn, {{}, journal::Snapshot{{id, 1, 1, "old"}, {}}});
    EXPECT_EQ(states.ledger().find(id), nullptr) << id;
  }
  const std::size_t with_filter = states.ledger().id_bytes();
  states.forget_ids();
  EXPECT_LT(states.ledger().id_bytes(), with_filter);
}

TEST_F(RecoveryPart, AnErasureInTheLogIsNoted) {
  const std::string_view erased[] = {"a"};
  journal::States record;
  record.effects.erased = erased;
  recovery.replay(turn, {{}, record});
  EXPECT_TRUE(context.journal->log().has_erasures());
}

struct ResumedRecoveryPart : RecoveryPart {
  ResumedRecoveryPart() {
    journal::StoreMark mark;
    mark.resume = {journal::Sequence{5}, context.journal->light_settings()};
    states.store_opened(mark);
  }
  void begin_at(std::uint64_t sequence) {
    const journal::RecordHeader header{{}, {}, journal::Sequence{sequence}, journal::RecordKind::light_begin};
    recovery.replay(turn, {header, journal::LightBegin{}});
  }
};

TEST_F(ResumedRecoveryPart, AForeignIdIsFoundInTheStore) {
  const journal::StoredState stored{"-b", 1, 1, "X"};
  ASSERT_TRUE(store.content.write(context.journal->log_shard(), {{&stored, 1}}, {}));
  begin_at(5);
  EXPECT_TRUE(recovery.misplaced().starts_with("this shard holds the state of entity -b"));
}

TEST_F(ResumedRecoveryPart, ALightCheckpointThatTheStoreLacksIsNoBase) {
  begin_at(6);
  EXPECT_FALSE(recovery.has_found_all(turn));
  EXPECT_NE(store.discarded, "");
}

TEST_F(RecoveryPart, AShardThatClosesDuringItsRecoveryMakesNoEntityAndDoesNotOpen) {
  context.flags().is_closing = true;
  replay("a", 1, "x");
  EXPECT_FALSE(find("a"));
  EXPECT_FALSE(recovery.has_found_all(turn));
}

TEST_F(RecoveryPart, AnEntityThatIsHalfReloadedHasNoTurnAndNoSnapshot) {
  context.journal->recovered();
  Entity& entity = entities.insert("a", hash_of("a"));
  entities.attach(entity).mode = EntityMode::reloading;
  queue_tell(waiting, turn, entity, "waits");
  reloads.add("a");
  reloads.start();
  replay("a", 1, "x");
  ASSERT_EQ(object("a"), "x");
  EXPECT_FALSE(life.take_waiting(context.ref_of(entity)));
  snapshots.append_active(entity, EntitySnapshots::Target::log_and_store);
  EXPECT_EQ(log.snapshots, Texts{});
  ShardStop stop(context, entities, waiting, life);
  stop.begin(SHOAL_STOP_REASON_SHUTDOWN, [](const Input&) {});
  EXPECT_TRUE(stop.stop_some(turn, [] { return true; }));
  EXPECT_EQ(calls, Texts{});
}

TEST_F(RecoveryPart, AReloadThatAClosingShardEndsGivesTheStoreNoOldState) {
  context.journal->recovered();
  reloads.add("a");
  reloads.start();
  recovery.replay(turn, {{}, journal::Snapshot{{"a", 5, 1, "old"}, {}}});
  ASSERT_NE(states.ledger().find("a"), nullptr);
  context.flags().is_closing = true;
  recovery.reloaded(turn);
  count_log();
  states.write();
  EXPECT_TRUE(store.writes.empty());
}

TEST_F(RecoveryPart, AnEntityThatAClosingShardHasEndedIsNotReloaded) {
  context.journal->recovered();
  reloads.add("a");
  reloads.start();
  context.flags().is_closing = true;
  replay("a", 1, "x");
  recovery.reloaded(turn);
  EXPECT_FALSE(find("a"));
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
