// Goal: a host that reads ahead opens a shard with exactly what a recovery would find, reads little to do so,
// and survives whatever goes wrong meanwhile. Method: hosts that are run by hand, on both logs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/engine/read_ahead_hosts.hpp"

namespace shoal::engine::read_ahead_test {
namespace {

using testing::HasSubstr;

TEST_P(ReadAheadTest, OpensWithoutReadingTheLogAgain) {
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  EXPECT_EQ(reader.progress()->state, State::starting);
  fill(owner, 200);
  ask(owner, "a", "+1");
  catch_up(reader);
  EXPECT_EQ(reader.progress()->lag_bytes, 0U);
  EXPECT_EQ(reader.type->counters[0]->entities + reader.type->counters[1]->entities, 0U);
  reader.is_paused = true;
  ask(owner, "a", "+2");
  close(owner);
  reader.is_paused = false;
  const std::uint64_t before = log_reads(reader);
  open(reader);
  EXPECT_FALSE(reader.progress());
  EXPECT_EQ(ask(reader, "a"), "12");
  EXPECT_LT(4 * (log_reads(reader) - before), GetParam().is_kafka ? 200 : before);
  EXPECT_EQ(ask(reader, "large7").size(), 10'000U);
}

TEST_P(ReadAheadTest, FollowsTheShardFromOwnerToOwner) {
  Host& first = start_owner(one_);
  Host& second = start_reader(one_);
  Host& third = start_reader(one_);
  ask(first, "a", "+1", "key");
  ask(first, "gone", "+1");
  catch_up(second);
  first.is_paused = true;
  open(second);
  ask(second, "a", "+2");
  erase(second, "gone");
  catch_up(third);
  move(second, third);
  EXPECT_EQ(ask(third, "a", "+1", "key"), "1");
  EXPECT_EQ(ask(third, "a"), "12");
  EXPECT_EQ(ask(third, "gone"), "");
}

TEST_P(ReadAheadTest, LoadsEvictedEntitiesForLaterRecords) {
  limits_.set("tally", 2);
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  for (const char* letter : {"+a", "+b", "+c"}) {
    for (int id = 0; id < 8; ++id) ask(owner, std::to_string(id), letter);
    pass(1'200);
    EXPECT_LE(one_.objects, 4);
  }
  move(owner, reader);
  for (int id = 0; id < 8; ++id) EXPECT_EQ(ask(reader, std::to_string(id)), "abc");
}

TEST_P(ReadAheadTest, RunsNoTimers) {
  const Tally& timed = generations_.emplace_back(Tally::Options{.name = "timed", .daily_ms = 1'000});
  Host& owner = start_owner(timed);
  Host& reader = start_reader(timed);
  ask(owner, "a", "+1");
  close(owner);
  pass(3'000);
  EXPECT_EQ(timed.objects, 0);
  open(reader);
  EXPECT_EQ(ask(reader, "a"), "1");
}

TEST_P(ReadAheadTest, StartsOverWhereTheOwnerHasDeleted) {
  Host& owner = start_owner(one_);
  Host& behind = start_reader(one_);
  Host& opened = start_reader(one_);
  ask(owner, "gone", "+1");
  pass(1'200);
  behind.is_paused = opened.is_paused = true;
  erase(owner, "gone");
  fill(owner, 20);
  checkpoint(owner);
  EXPECT_GT(behind.progress()->lag_ms, 100U);
  behind.is_paused = false;
  catch_up(behind);
  close(owner);
  opened.is_paused = false;
  open(opened);
  EXPECT_EQ(ask(opened, "gone"), "");
  move(opened, behind);
  EXPECT_EQ(ask(behind, "gone"), "");
  EXPECT_EQ(ask(behind, "large7").size(), 10'000U);
}

TEST_P(ReadAheadTest, ForgetsTheAnswersThatACheckpointHasDropped) {
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  fill(owner);
  const RequestKey old_key{1, 2};
  const RequestKey new_key{3, 4};
  const RequestEntry answer{.retention_ms = 3'000, .outcome = {RequestState::done}, .is_logged = true};
  journal_of(owner).requests().window().put(old_key, answer);
  checkpoint(owner);
  pass(3'500);
  const std::uint64_t own_bytes = *policy_.requests.bytes_used;
  EXPECT_EQ(own_bytes, 0U);
  journal_of(owner).requests().window().put(new_key, answer);
  checkpoint(owner);
  ask(owner, "a", "+1");
  close(owner);
  pass(5'000);
  open(reader);
  EXPECT_EQ(ask(reader, "a"), "1");
  EXPECT_NE(journal_of(reader).requests().window().find(new_key), nullptr);
  EXPECT_EQ(journal_of(reader).requests().window().find(old_key), nullptr);
}

TEST_P(ReadAheadTest, IsBlockedByADamagedLog) {
  Host& owner = start_owner(one_);
  fill(owner, 3);
  pass(100);
  if (GetParam().is_kafka) kafka_.append(0, "SHKL" + std::string(200, 'x'));
  for (const std::string& path : disk_.files()) {
    const std::size_t at = disk_.bytes(path).find("xxxx");
    if (at != std::string::npos) disk_.bytes(path)[at] = 'y';
  }
  EXPECT_THAT(await_problem(start_reader(one_)), HasSubstr("cannot read the shard's log"));
}

TEST_P(ReadAheadTest, IsBlockedByNewerStatesUntilItsModuleIsReplaced) {
  const Tally& two =
      generations_.emplace_back(Tally::Options{.name = "two", .state_version = 2, .has_handlers = false});
  Host& owner = start_owner(two);
  Host& reader = start_reader(one_);
  ask(owner, "a", "+1");
  EXPECT_THAT(await_problem(reader), HasSubstr("state version 2"));
  reader.group->roll_out(*reader.type, {one_.type, two.type, 100});
  catch_up(reader);
  EXPECT_EQ(reader.type->rollout->progress().new_type.entities, 0U);
  reader.group->roll_out(*reader.type, {two.type});
  catch_up(reader);
  move(owner, reader);
  EXPECT_EQ(ask(reader, "a"), "1");
}

TEST_P(ReadAheadTest, LeavesNoObjectOfARemovedGeneration) {
  const Tally& two = generations_.emplace_back(Tally::Options{.name = "two", .has_handlers = false});
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  ask(owner, "a", "+1");
  close(owner);
  catch_up(reader);
  reader.group->roll_out(*reader.type, {one_.type, two.type, 100});
  reader.group->roll_out(*reader.type, {two.type});
  run_until([&] { return reader.type->rollout->progress().is_applied; });
  EXPECT_EQ(one_.objects, 0);
  catch_up(reader);
  open(reader);
  EXPECT_EQ(ask(reader, "a"), "1");
}

TEST_P(ReadAheadTest, MayBeStoppedAndOpenedAtAnyMoment) {
  Host* owner = &start_owner(one_);
  Host* reader = &start(one_);
  std::string text;
  for (int wait_ms = 0; wait_ms < 130; wait_ms += 5, std::swap(owner, reader)) {
    ask(*owner, "a", "+x");
    text += 'x';
    for (int start = 0; start <= wait_ms % 2; ++start) {
      reader->group->stop_reading_ahead(*reader->type, the_shard);
      EXPECT_TRUE(reader->group->read_ahead(*reader->type, the_shard));
      EXPECT_TRUE(reader->group->read_ahead(*reader->type, the_shard));
      pass(wait_ms);
    }
    if (wait_ms % 3 == 0) reader->group->stop_reading_ahead(*reader->type, the_shard);
    move(*owner, *reader);
    ASSERT_EQ(ask(*reader, "a"), text);
  }
}

TEST_P(ReadAheadTest, DoesNotStartForAWithdrawnType) {
  ask(start_owner(one_), "a", "+1");
  Host& reader = start_reader(one_);
  catch_up(reader);
  // Without a cluster, a withdrawal closes all shards, so this one has to be open.
  open(reader);
  reader.group->withdraw_type(*reader.type);
  run_until([&] { return reader.group->has_closed(*reader.type); });
  EXPECT_FALSE(reader.group->read_ahead(*reader.type, the_shard));
  EXPECT_FALSE(reader.progress());
}

TEST_P(ReadAheadTest, ALargeShardIsHandedOverBeforeItsEntitiesAreDestroyed) {
  const Tally& quiet =
      generations_.emplace_back(Tally::Options{.name = "quiet", .has_handlers = false, .has_on_stop = false});
  Host& owner = start_owner(quiet);
  ask(owner, "a", "+1");
  for (int id = 0; id < 5'000; ++id) {
    Message tell;
    tell.type = owner.type->number;
    tell.id = std::to_string(id);
    tell.message = modules::message_number("do");
    tell.body = "?";
    run_until([&] { return owner.group->put(*owner.type->placement, tell); });
  }
  ask(owner, "a", "+2");
  ns_per_reading_ = 1'000;
  std::optional<int> objects;
  owner.group->close_shard(*owner.type, the_shard, {}, [&](const std::string&) { objects = quiet.objects; });
  run_until([&] { return objects.has_value(); });
  EXPECT_GT(objects, 4'000);
  open(owner);
  EXPECT_EQ(ask(owner, "a"), "12");
  run_until([&] { return quiet.objects == 1; });
}

using ReadAheadStoreTest = ReadAheadTest;

TEST_P(ReadAheadStoreTest, ARestartedHostUsesWhatItsStoreHas) {
  Host& owner = start_owner(one_);
  Host& before = start_reader(one_);
  fill(owner);
  catch_up(before);
  const std::uint64_t begin = checkpoint(owner);
  ask(owner, "large7", "+y");
  pass(1'500);
  EXPECT_EQ(before.states->mark(log_shard()).value()->checkpoint_begin.value, begin);
  stop(before);
  const std::uint64_t written = before.states->written;
  const std::uint64_t dropped = before.states->dropped;
  Host& after = start_reader(one_, before.states);
  pass(1'500);
  EXPECT_LE(after.states->written, written + 1);
  EXPECT_EQ(after.states->dropped, dropped);
  move(owner, after);
  EXPECT_EQ(ask(after, "large7").size(), 10'001U);
  EXPECT_EQ(ask(after, "large8").size(), 10'000U);
}

TEST_P(ReadAheadStoreTest, AFormerOwnerKeepsNoIndexInWhichErasedValuesWouldStay) {
  policy_.indexes = {"text"};
  const Tally& indexed = generations_.emplace_back(Tally::Options{.has_handlers = false, .describes = true});
  Host& first = start_owner(indexed);
  Host& second = start(indexed);
  const auto await_rows = [&](std::size_t count) {
    run_until([&] { return first.states->rows(log_shard()).size() == count; });
  };
  ask(first, "a", "+1");
  ask(first, "b", "+2");
  await_rows(4);
  move(first, second);
  ASSERT_TRUE(first.group->read_ahead(*first.type, the_shard));
  ask(second, "a");
  erase(second, "a");
  await_rows(0);
  move(second, first);
  await_rows(2);
}

TEST_P(ReadAheadStoreTest, IsBlockedWhileItsDiskIsFull) {
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  fill(owner);
  catch_up(reader);
  reader.states->fails_writes = true;
  checkpoint(owner);
  EXPECT_THAT(await_problem(reader), HasSubstr("the state store cannot be written"));
  ask(owner, "large7", "+y");
  const ShardSharedState& lane = reader.group->lane(*reader.type, the_shard).shared_state();
  EXPECT_EQ(lane.store_backlog, 0U);
  EXPECT_LT(lane.read_ahead_backlog, 700'000U);
  reader.states->fails_writes = false;
  catch_up(reader);
  move(owner, reader);
  EXPECT_EQ(ask(reader, "large7").size(), 10'001U);
}

TEST_P(ReadAheadStoreTest, AShardWaitsUntilAStoppedReaderHasLeftTheStore) {
  Host& owner = start_owner(one_);
  Host& reader = start_reader(one_);
  ask(owner, "a", "+1");
  catch_up(reader);
  reader.is_store_paused = true;
  reader.group->stop_reading_ahead(*reader.type, the_shard);
  open(reader);
  pass(500);
  EXPECT_EQ(ask(owner, "a", "+2"), "12");
  reader.is_store_paused = false;
  EXPECT_EQ(ask(reader, "a"), "12");
}

INSTANTIATE_TEST_SUITE_P(Stored, ReadAheadTest, testing::ValuesIn(with_stores), name_of);
INSTANTIATE_TEST_SUITE_P(InMemory, ReadAheadTest,
                         testing::Values(Setting{"file_state", false, Durability::state, false},
                                         Setting{"kafka_events", true, Durability::events, false}),
                         name_of);
INSTANTIATE_TEST_SUITE_P(Stored, ReadAheadStoreTest, testing::ValuesIn(with_stores), name_of);

}  // namespace
}  // namespace shoal::engine::read_ahead_test
