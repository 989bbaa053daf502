// Goal: what the store gives back is what was written, whole writes only, and whatever is wrong with it is
// said and costs no more than the cache. Method: databases in a temporary directory, whose files are deleted,
// cut and overwritten between two openings, and whose values are overwritten past the store.
#include "journal/store/rocks_state_store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rocksdb/db.h>

#include <filesystem>
#include <fstream>
#include <random>

#include "journal/store/store_codec.hpp"
#include "tests/unit/journal/store/rocks_store_fixture.hpp"

namespace shoal::journal::rocks_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(RocksStateStoreTest, WhatIsWrittenIsThereAfterAnotherOpening) {
  EXPECT_EQ(open(), StoreBeginning::made);
  write({state("a", 3, "first"), state("b", 1, "")}, 10);
  write({state("a", 4, "second")}, 11);
  EXPECT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(message_, "");
  EXPECT_EQ(store_->mark(stored_shard).value(), mark_at(11));
  const std::vector<std::string_view> asked = {"b", "nobody", "a"};
  const auto read = store_->read(stored_shard, asked);
  ASSERT_TRUE(read);
  ASSERT_EQ(read.value().size(), 3U);
  EXPECT_EQ(read.value()[0]->view(), state("b", 1, ""));
  EXPECT_FALSE(read.value()[1]);
  EXPECT_EQ(read.value()[2]->view(), state("a", 4, "second"));
  EXPECT_GE(store_->size().entities, 2U);
}

TEST_F(RocksStateStoreTest, ATombstoneDeletesTheState) {
  open();
  write({state("a", 3, "first"), state("b", 1, "x")}, 10);
  write({state("a", 0, ""), state("unknown", 0, "")}, 11);
  EXPECT_EQ(bytes_of("a", stored_shard), "-");
  EXPECT_EQ(ids(stored_shard).size(), 1U);
}

TEST_F(RocksStateStoreTest, ShardsAreApart) {
  open();
  const std::vector<LogShard> shards = {
      {TypeNumber(7), ShardId(2)}, stored_shard,
      {TypeNumber(7), ShardId(4)}, {TypeNumber(7), ShardId(UINT32_MAX)},
      {TypeNumber(8), ShardId(0)}, {TypeNumber(UINT32_MAX), ShardId(UINT32_MAX)}};
  const std::string last = std::string(1024, '\xff');
  for (const LogShard& shard : shards) write({state("a", 1, "x"), state(last, 1, "y")}, 5, shard);
  for (const LogShard& dropped : shards) {
    ASSERT_TRUE(store_->drop(dropped));
    EXPECT_EQ(through(dropped), 0U);
    EXPECT_THAT(ids(dropped), IsEmpty());
    EXPECT_EQ(bytes_of("a", dropped), "-");
    for (const LogShard& other : shards) {
      if (other == dropped) continue;
      EXPECT_THAT(ids(other), ElementsAre(last, "a"));
    }
    write({state("a", 1, "x"), state(last, 1, "y")}, 5, dropped);
  }
}

TEST_F(RocksStateStoreTest, AWalkSeesTheStatesOfWhenItBegan) {
  open();
  write({state("b", 1, "x"), state("a", 1, "x"), state("c", 1, "x")}, 5);
  const auto walk = store_->walk(stored_shard);
  EXPECT_EQ(walk->next().value()->entity, "b");
  write({state("bb", 1, "x"), state("c", 2, "newer")}, 6);
  EXPECT_EQ(walk->next().value()->view(), state("c", 1, "x"));
  EXPECT_THAT(remaining_ids(*walk), ElementsAre("a"));
  EXPECT_THAT(ids(), ElementsAre("b", "c", "bb", "a")) << "in the order of their tags";
  EXPECT_THAT(remaining_ids(*store_->walk_from(stored_shard, tag_of("bb"))), ElementsAre("bb", "a"));
}

TEST_F(RocksStateStoreTest, ADamagedStateIsRefusedUntilTheShardIsDropped) {
  open();
  write({state("a", 1, "x"), state("b", 1, "x")}, 5);
  const std::string key = state_key(stored_shard, "a");
  std::string value = state_value(key, state("a", 1, "x"));
  value.back() = 'y';
  plant(key, value);
  const std::string_view id = "a";
  const auto read = store_->read(stored_shard, std::span(&id, 1));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::refused);
  EXPECT_THAT(read.error().message, HasSubstr("shard 3"));
  const auto walked = store_->walk_from(stored_shard, tag_of("a"))->next();
  ASSERT_FALSE(walked);
  EXPECT_EQ(walked.error().code, ErrorCode::refused);
  EXPECT_EQ(bytes_of("b"), "x");
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_EQ(bytes_of("a"), "-");
  EXPECT_THAT(ids(), IsEmpty());
}

TEST_F(RocksStateStoreTest, ADamagedMarkIsRefusedUntilTheShardIsDropped) {
  open();
  write({state("a", 1, "x")}, 5);
  std::string value = mark_value(stored_shard, mark_at(5));
  value.back() = static_cast<char>(value.back() ^ 1);
  plant(mark_key(stored_shard), value);
  const auto mark = store_->mark(stored_shard);
  ASSERT_FALSE(mark);
  EXPECT_EQ(mark.error().code, ErrorCode::refused);
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_EQ(through(), 0U);
}

TEST_F(RocksStateStoreTest, AFlippedByteInAFileIsRefusedUntilTheShardIsDropped) {
  open();
  std::mt19937 random(1);
  std::string bytes(1000, ' ');
  for (int i = 100; i < 200; ++i) {
    for (char& byte : bytes) byte = static_cast<char>(random());  // does not get shorter when packed
    write({state("e" + std::to_string(i), 1, bytes)}, 5);
  }
  const auto table = settle();
  flip(table, std::filesystem::file_size(table) / 2);
  ASSERT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(through(), 5U);
  std::size_t refused = 0;
  for (int i = 100; i < 200; ++i) {
    const std::string id = "e" + std::to_string(i);
    const std::string_view asked = id;
    const auto read = store_->read(stored_shard, std::span(&asked, 1));
    if (read) continue;
    EXPECT_EQ(read.error().code, ErrorCode::refused);
    ++refused;
  }
  EXPECT_GE(refused, 1U);
  EXPECT_LE(refused, 10U) << "one block";
  const auto walk = store_->walk(stored_shard);
  Result<std::optional<ReadState>> next = walk->next();
  while (next && next.value()) next = walk->next();
  ASSERT_FALSE(next);
  EXPECT_EQ(next.error().code, ErrorCode::refused);
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_THAT(ids(), IsEmpty());
  write({state("e150", 2, "new")}, 6);
  EXPECT_THAT(ids(), ElementsAre("e150"));
  EXPECT_EQ(bytes_of("e150"), "new");
}

TEST_F(RocksStateStoreTest, WhereTheFlippedByteHidesWhoseItIsItIsRecreated) {
  open();
  write({state("a", 1, "x")}, 5);
  store_.reset();
  flip(files(".sst").front(), 20);
  expect_recreated("orruption");
}

TEST_F(RocksStateStoreTest, ADeletedDirectoryIsRecreated) {
  open();
  write({state("a", 1, "x")}, 5);
  store_.reset();
  std::filesystem::remove_all(directory_);
  EXPECT_EQ(open(), StoreBeginning::made);
  EXPECT_THAT(message_, HasSubstr("it did not exist"));
  EXPECT_EQ(through(), 0U);
}

TEST_F(RocksStateStoreTest, WithoutOneOfItsFilesTheDatabaseIsRecreated) {
  open();
  write({state("a", 1, "x")}, 5);
  store_.reset();
  std::filesystem::remove(directory_ / "CURRENT");
  expect_recreated("some of its files are missing");
  write({state("a", 6, "x")}, 51);
  std::filesystem::remove(settle());
  expect_recreated("creating a new state store");
}

TEST_F(RocksStateStoreTest, ADatabaseWithAWrongFileIsRecreated) {
  open();
  write({state("a", 1, "x")}, 5);
  store_.reset();
  std::ofstream(directory_ / "CURRENT") << "nonsense";
  expect_recreated("creating a new state store");
  write({state("a", 6, "x")}, 51);
  std::filesystem::resize_file(settle(), 10);
  expect_recreated("creating a new state store");
}

TEST_F(RocksStateStoreTest, ADatabaseThatDoesNotSayWhoseItIsIsRecreated) {
  open();
  write({state("a", 1, "x")}, 5);
  put_in_log(version_key(), "?");
  expect_recreated("format version is unknown");
}

TEST_F(RocksStateStoreTest, OneThatIsOpenElsewhereIsLeftAlone) {
  open();
  write({state("a", 1, "x")}, 5);
  const auto second = try_open();
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, ErrorCode::already_exists);
  EXPECT_EQ(bytes_of("a"), "x");
  write({state("a", 2, "y")}, 6);
  EXPECT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(bytes_of("a"), "y");
}

TEST_F(RocksStateStoreTest, WhereItCannotBeMadeItSaysSo) {
  std::ofstream(directory_.string()) << "a file";
  const auto opened = try_open();
  ASSERT_FALSE(opened);
  EXPECT_THAT(opened.error().message, HasSubstr(directory_.string()));
}

// The limit lets the flush write a part of its data.
TEST_F(RocksStateStoreTest, AFullDiskLosesNothingAndWritesResumeAsSoonAsThatIsPossible) {
  open();
  constexpr LogShard other{TypeNumber(7), ShardId(4)};
  std::string much(1024 * 1024, ' ');
  std::ranges::generate(much, [random = std::mt19937(1)]() mutable { return static_cast<char>(random()); });
  write({state("a", 1, "x"), state("b", 1, "x"), state("c", 1, much)}, 5);
  write({state("a", 1, "x")}, 5, other);
  auto walk = store_->walk(stored_shard);
  EXPECT_EQ(walk->next().value()->entity, "b");
  const std::vector<StoredState> states = {state("a", 2, "y")};
  {
    const FileSizeLimit limit(64 * 1024);
    EXPECT_THAT(fail_flush().message, HasSubstr("File too large"));
    for (int i = 0; i < 5; ++i) {
      const auto written = store_->write(stored_shard, {states}, mark_at(6));
      ASSERT_FALSE(written);
      EXPECT_EQ(written.error().code, ErrorCode::failed);
      EXPECT_THAT(written.error().message, HasSubstr(directory_.string()));
      EXPECT_EQ(through(), 5U);
      EXPECT_EQ(bytes_of("a"), "x");
    }
    EXPECT_EQ(walk->next().value()->entity, "c");
    ASSERT_TRUE(store_->drop(other));
    EXPECT_EQ(through(other), 0U);
    EXPECT_THAT(ids(other), IsEmpty());
  }
  ASSERT_TRUE(comes_true([&] { return store_->write(stored_shard, {states}, mark_at(6)).has_value(); }));
  write({state("b", 1, "x")}, 7, other);
  EXPECT_THAT(remaining_ids(*walk), ElementsAre("a"));
  walk.reset();
  EXPECT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(through(), 6U);
  EXPECT_EQ(bytes_of("a"), "y");
  EXPECT_EQ(bytes_of("c"), much);
  EXPECT_THAT(ids(other), ElementsAre("b"));
}

TEST_F(RocksStateStoreTest, AFullDiskBlocksNeitherAWriterWithFullMemtablesNorTheStop) {
  open();
  write({state("a", 1, "x")}, 5);
  open();
  const std::string much(4 * 1024 * 1024, 'x');
  {
    const FileSizeLimit limit(0);
    for (int i = 0; store_->write(stored_shard, {std::vector{state("a", 2, much)}}, mark_at(6)); ++i)
      ASSERT_LT(i, 5);
    EXPECT_EQ(bytes_of("a"), much);
    store_.reset();
  }
  EXPECT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(through(), 5U);
  EXPECT_EQ(bytes_of("a"), "x");
}

TEST_F(RocksStateStoreTest, AWalkOutlastsAFailedSync) {
  open();
  write({state("a", 1, "x"), state("b", 1, "x"), state("c", 1, "x")}, 5);
  open();
  const auto walk = store_->walk(stored_shard);
  EXPECT_EQ(walk->next().value()->entity, "b");
  files_->fails_syncs = true;
  fail_flush({TypeNumber(7), ShardId(4)});
  EXPECT_EQ(walk->next().value()->entity, "c");
  files_->fails_syncs = false;
  write({}, 6);
  EXPECT_THAT(remaining_ids(*walk), ElementsAre("a"));
}

// The database writes as it is opened, and a little more each time it has something in its log.
TEST_F(RocksStateStoreTest, ItOpensWhereverTheDiskRefusesToGoOn) {
  open();
  std::mt19937 random(1);
  std::string bytes(20'000, ' ');
  for (rlim_t size = 0; size < 200'000; size = 5 * size + 1) {
    for (char& byte : bytes) byte = static_cast<char>(random());
    const std::uint64_t next = through() + 1;
    write({state("a", next, bytes), state("e" + std::to_string(next), next, bytes)}, next);
    put_in_log(state_key(stored_shard, "a"),
               state_value(state_key(stored_shard, "a"), state("a", next, bytes)));
    {
      const FileSizeLimit limit(size);
      EXPECT_EQ(open(), StoreBeginning::as_left) << message_;
      EXPECT_EQ(through(), next) << "at " << size;
      EXPECT_EQ(bytes_of("a"), bytes);
      (void)store_->write(stored_shard, {std::vector{state("f", 1, bytes)}}, mark_at(next));
    }
    EXPECT_EQ(ids().size() - (bytes_of("f") == "-" ? 0 : 1), next + 1);
  }
}

// Whoever believes that it has more than it does would take an entity for new.
TEST_F(RocksStateStoreTest, OneThatIsDamagedMeanwhileSaysSoToTheOwnersOfItsShards) {
  open();
  write({state("a", 1, "x")}, 5);
  open();
  EXPECT_EQ(through(), 5U);
  files_->fails_syncs = true;
  fail_flush({TypeNumber(7), ShardId(4)});
  EXPECT_EQ(bytes_of("a"), "x");
  std::filesystem::remove(directory_ / "CURRENT");
  files_->fails_syncs = false;
  const auto written = store_->write(stored_shard, {}, mark_at(6));
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().code, ErrorCode::refused);
  EXPECT_THAT(bytes_of("a"), HasSubstr("the state store lost"));
  EXPECT_FALSE(store_->walk(stored_shard)->next());
  EXPECT_EQ(through(), 0U);
  EXPECT_THAT(bytes_of("a"), HasSubstr("the state store lost")) << "until the shard is dropped";
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_EQ(bytes_of("a"), "-");
  write({state("a", 2, "y")}, 7);
}

TEST_F(RocksStateStoreTest, OneThatCannotBeMadeYetIsMadeWhenTheDiskTakesIt) {
  {
    const FileSizeLimit limit(0);
    open();
    EXPECT_EQ(through(), 0U);
    EXPECT_THAT(ids(), IsEmpty());
    EXPECT_FALSE(store_->write(stored_shard, {}, mark_at(5)));
  }
  write({state("a", 1, "x")}, 5);
  EXPECT_EQ(open(), StoreBeginning::as_left);
  EXPECT_EQ(bytes_of("a"), "x");
}

}  // namespace
}  // namespace shoal::journal::rocks_test
