// Goal: the store's rows are an ordered map, its filters hide nothing, and a loss is an error. Method: random
// writes and scans against a std::map, in memtables and in files; and files that are changed or cut.
#include <map>
#include <random>
#include <set>
#include <thread>

#include "journal/store/rocks_opening.hpp"
#include "journal/store/rocks_options.hpp"
#include "journal/store/store_codec.hpp"
#include "tests/store_order.hpp"
#include "tests/unit/journal/store/rocks_store_fixture.hpp"

namespace shoal::journal::rocks_test {
namespace {

class RocksRowsTest : public RocksStateStoreTest {
 protected:
  RocksRowsTest() { open(); }
  void write_rows(const std::vector<RowWrite>& rows, LogShard shard = stored_shard) {
    EXPECT_TRUE(store_->write(shard, {.rows = rows}, mark_at(5)));
  }
  std::optional<std::string> row(LogShard shard = stored_shard) {
    return store_->read_row(shard, key_).value();
  }

  // Writes 1 MB under keys that are spread evenly over the shard.
  Result<void> write_noise(LogShard shard = stored_shard) {
    std::vector<RowWrite> rows(1'000);
    for (RowWrite& next : rows) {
      next = {key_ + std::to_string(random_()), std::string(1'000, ' ')};
      std::ranges::generate(*next.value, [this] { return static_cast<char>(random_()); });
    }
    return store_->write(shard, {.rows = rows}, mark_at(5));
  }

  std::mt19937 random_{1};
  const std::string key_ = std::string(row_prefix_bytes, 'k');
  const LogShard next_shard_{stored_shard.type, ShardId(4)};
};

TEST_F(RocksRowsTest, APrefixDeletesOnlyTheEarlierRowsOfItsShardThatBeginWithIt) {
  const std::string other(row_prefix_bytes, 'l');
  write_rows({{key_, "earlier"}}, next_shard_);
  write_rows({{key_, "earlier"}, {other, "kept"}, {"k", {}, true}, {key_ + "2", "later"}});
  EXPECT_EQ(row(), std::nullopt);
  EXPECT_EQ(row(next_shard_), "earlier");
  EXPECT_EQ(store_->read_row(stored_shard, other).value(), "kept");
  EXPECT_EQ(store_->read_row(stored_shard, key_ + "2").value(), "later");
}

TEST_F(RocksRowsTest, AScanMayStopAmongDeletedRowsAndContinueThere) {
  std::vector<RowWrite> rows;
  for (int number = 1'000; number < 2'000; ++number) rows.push_back({key_ + std::to_string(number), "live"});
  write_rows(rows);
  std::erase_if(rows, [](const RowWrite& one) { return one.key.ends_with("50"); });
  for (RowWrite& one : rows) one.value.reset();
  write_rows(rows);
  for (const bool is_descending : {false, true}) {
    for (std::size_t deleted_max = 30; deleted_max < 110; ++deleted_max) {
      RowScan scan{
          .from = key_, .to = key_ + "3", .is_descending = is_descending, .deleted_max = deleted_max};
      std::set<std::string> live;
      std::size_t reads = 0;
      for (ScannedRows found{{}, false}; !found.is_end && reads < rows.size(); ++reads) {
        found = store_->scan_rows(stored_shard, scan).value();
        for (const StoredRow& one : found.rows) {
          ASSERT_TRUE(scan.from <= one.key && one.key < scan.to) << one.key;
          if (one.key.ends_with("50")) live.insert(one.key);
        }
        if (found.is_end) continue;
        if (is_descending) scan.to = found.rows.back().key;
        if (!is_descending) scan.from = found.rows.back().key + '\0';
      }
      EXPECT_EQ(live.size(), 10U) << deleted_max;
      EXPECT_TRUE(reads > 1 && reads < rows.size()) << reads;
    }
  }
}

TEST_F(RocksRowsTest, ReadsAndScansAreAsInAMap) {
  std::mt19937 random(20270103);
  const auto some_key = [&random](std::size_t prefix) {
    std::string key(row_prefix_bytes, "\0abc\xff"[prefix % 5]);
    for (std::size_t left = random() % 3; left > 0; --left) key += "\0k\xff"[random() % 3];
    return key;
  };
  std::map<std::string, std::string> model;
  for (int round = 0; round < 3'000; ++round) {
    RowWrite next{some_key(random() % 3 * 2), std::to_string(round)};  // two prefixes have no rows
    if (random() % 3 == 0) next.value.reset();
    write_rows({next});
    write_rows({{some_key(random()), "of another shard"}}, next_shard_);
    model.erase(next.key);
    if (next.value) model[next.key] = *next.value;
    if (round % 500 == 30) open();  // flushes the memtable to a file

    const std::size_t prefix = random();
    RowScan scan{some_key(prefix), some_key(random() % 2 == 0 ? prefix : random()), random() % 2 == 0,
                 1 + random() % 20, 1 + random() % 200};
    if (scan.to < scan.from) scan.to.swap(scan.from);
    const ScannedRows found = store_->scan_rows(stored_shard, scan).value();
    const ScannedRows expected = scan_of(model, scan);
    const auto is_same = [](const auto& one, const auto& other) {
      return one.key == other.key && one.value == other.value;
    };
    ASSERT_TRUE(std::ranges::equal(found.rows, expected.rows, is_same)) << round;
    ASSERT_TRUE(found.is_end ? expected.is_end : !found.rows.empty()) << round;
    ASSERT_EQ(store_->read_row(stored_shard, scan.from).value(),
              model.contains(scan.from) ? std::optional(model[scan.from]) : std::nullopt);
  }
}

TEST_F(RocksRowsTest, ACompactionThatFindsDamageCostsOnlyTheCache) {
  write_rows({{key_, "old"}}, next_shard_);
  ASSERT_TRUE(write_noise());
  const auto table = settle();
  flip(table, std::filesystem::file_size(table) / 2);
  open();
  ASSERT_TRUE(store_->mark(next_shard_));
  Result<void> written = success();
  for (int writes = 0; written || written.error().code != ErrorCode::refused; ++writes) {
    ASSERT_LT(writes, 500);
    written = write_noise();
  }
  EXPECT_FALSE(store_->read_row(next_shard_, key_)) << "an error, not a missing row";
  ASSERT_TRUE(store_->drop(stored_shard));
  for (int writes = 0; writes < 20; ++writes) ASSERT_TRUE(write_noise());
}

TEST_F(RocksRowsTest, AScanFailsAtADamagedFirstBlockOfAFile) {
  ASSERT_TRUE(write_noise());
  rocksdb::Options small_files;
  small_files.target_file_size_base = 200'000;
  const rocksdb::CompactRangeOptions rewrite{.bottommost_level_compaction =
                                                 rocksdb::BottommostLevelCompaction::kForce};
  EXPECT_TRUE(open_directly(small_files)->CompactRange(rewrite, nullptr, nullptr).ok());
  auto tables = files(".sst");
  std::ranges::sort(tables);
  ASSERT_GT(tables.size(), 3U);
  const RowScan all{std::string(row_prefix_bytes, 'a'), std::string(row_prefix_bytes, 'z')};
  open();
  EXPECT_EQ(store_->scan_rows(stored_shard, all).value().rows.size(), 1'000U);
  flip(tables[2], 100);
  ASSERT_EQ(open(), StoreBeginning::as_left);
  const auto scanned = store_->scan_rows(stored_shard, all);
  ASSERT_FALSE(scanned) << scanned.value().rows.size();
  EXPECT_EQ(scanned.error().code, ErrorCode::refused);
}

// The scan skips a deleted row right after the error. Such a deletion within a shard's rows remains if that
// of the whole shard is split between files.
TEST_F(RocksRowsTest, AScanFailsAtADamagedBlockBeforeARangeDeletion) {
  auto database = open_directly();
  const std::string rows = rows_begin(stored_shard);
  EXPECT_TRUE(database->Put({}, rows + "x", "deleted").ok() &&
              database->CompactRange({}, nullptr, nullptr).ok());
  EXPECT_TRUE(database->DeleteRange({}, database->DefaultColumnFamily(), rows + "w", rows + "y").ok());
  database.reset();
  ASSERT_EQ(open(), StoreBeginning::as_left);
  ASSERT_TRUE(write_noise());
  open();
  EXPECT_EQ(store_->scan_rows(stored_shard, {"a", "z"}).value().rows.size(), 1'000U);
  store_.reset();
  const auto table = std::ranges::max(files(".sst"));
  flip(table, std::filesystem::file_size(table) / 2);
  ASSERT_EQ(open(), StoreBeginning::as_left);
  const auto scanned = store_->scan_rows(stored_shard, {"a", "z"});
  ASSERT_FALSE(scanned) << scanned.value().rows.size();
  EXPECT_EQ(scanned.error().code, ErrorCode::refused);
}

// The database opens only a few files at once, so the scan has to open the others.
TEST_F(RocksRowsTest, ASmallFileIsNotTakenForADamagedOne) {
  const auto env = rocksdb::NewCompositeEnv(std::make_shared<RocksDisk>());
  rocksdb::Options options = database_options(1 << 20, env.get());
  options.disable_auto_compactions = true;
  const std::string directory = root_ / "small";
  rocksdb::DB* database = nullptr;
  ASSERT_TRUE(rocksdb::DB::Open(options, directory, &database).ok());
  for (int file = 0; file < 40; ++file)
    EXPECT_TRUE(database->Put({}, std::to_string(file), "value").ok() && database->Flush({}).ok());
  delete database;
  ASSERT_TRUE(rocksdb::DB::Open(options, directory, &database).ok());
  RocksDisk::take_read_error().PermitUncheckedError();
  std::unique_ptr<rocksdb::Iterator> at(database->NewIterator(in_total_order()));
  int rows = 0;
  for (at->SeekToFirst(); at->Valid(); at->Next()) ++rows;
  EXPECT_EQ(rows, 40);
  EXPECT_EQ(RocksDisk::take_read_error().ToString(), "OK");
  at.reset();
  delete database;
}

// The damage covers the block in which the second shard's rows begin, so each scan of them reads it.
TEST_F(RocksRowsTest, ADamagedBlockDoesNotOutlastTheRebuildsOfItsShard) {
  ASSERT_TRUE(write_noise() && write_noise(next_shard_));
  const auto table = settle();
  const std::uintmax_t bytes = std::filesystem::file_size(table);
  for (std::uintmax_t at = bytes * 4 / 10; at < bytes * 6 / 10; at += 1'000) flip(table, at);
  ASSERT_EQ(open(), StoreBeginning::as_left);
  int rebuilds = 0;
  for (; !store_->scan_rows(next_shard_, {"a", "z"}); ++rebuilds) {
    ASSERT_LT(rebuilds, 2);
    ASSERT_TRUE(store_->drop(next_shard_));
    write_rows({{key_, "new"}}, next_shard_);
  }
  EXPECT_GT(rebuilds, 0);
  EXPECT_EQ(row(next_shard_), "new");
}

TEST_F(RocksRowsTest, LanesMayDropAndWriteRowsAtTheSameTime) {
  const auto lane = [this](LogShard shard) {
    for (int round = 0; round < 300; ++round) {
      const RowWrite next{key_, std::to_string(round)};
      ASSERT_TRUE(store_->write(shard, {.rows = {&next, 1}, .drops_rows = true}, mark_at(5)));
      ASSERT_EQ(row(shard), next.value);
    }
  };
  std::vector<std::jthread> lanes;
  for (std::uint32_t shard = 0; shard < 8; ++shard) lanes.emplace_back(lane, LogShard{{}, ShardId(shard)});
}

TEST_F(RocksRowsTest, RowsAreDroppedWithTheirShardOrBeforeABatch) {
  write({state("a", 1, "x")}, 5);
  for (const LogShard& shard : {stored_shard, next_shard_}) write_rows({{key_, "old"}}, shard);
  const RowWrite later{key_ + "2", "new"};
  ASSERT_TRUE(store_->write(stored_shard, {.rows = {&later, 1}, .drops_rows = true}, mark_at(6)));
  EXPECT_FALSE(row());
  EXPECT_EQ(store_->read_row(stored_shard, later.key).value(), "new");
  EXPECT_EQ(bytes_of("a"), "x");
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_TRUE(store_->scan_rows(stored_shard, {"a", "z"}).value().rows.empty());
  EXPECT_EQ(row(next_shard_), "old");
}

TEST_F(RocksRowsTest, ADamagedRowIsAnError) {
  write_rows({{key_, "value"}});
  plant(rows_begin(stored_shard) + key_, row_value("another key", "value"));
  const auto read = store_->read_row(stored_shard, key_);
  const auto scanned = store_->scan_rows(stored_shard, {"a", "z"});
  ASSERT_FALSE(read || scanned);
  EXPECT_EQ(read.error().code, ErrorCode::refused);
  EXPECT_EQ(scanned.error().code, ErrorCode::refused);
}

TEST_F(RocksRowsTest, FiltersPassAllStoredIdsAndFewOthers) {
  const auto passed = [this](const std::string& prefix) {
    int count = 0;
    for (int id = 0; id < 500; ++id) count += store_->may_have(stored_shard, prefix + std::to_string(id));
    return count;
  };
  for (int id = 0; id < 500; ++id) write({state("in" + std::to_string(id), 1, "x")}, 5);
  EXPECT_EQ(passed("in"), 500);
  open();
  EXPECT_EQ(passed("in"), 500) << "with a cold cache";
  bytes_of("in0");
  EXPECT_EQ(passed("in"), 500);
  EXPECT_LT(passed("out"), 50);
}

// The lost write has the same mark as the one before it.
TEST_F(RocksRowsTest, WritesThatAReopeningHasLostAreNotMissingRows) {
  constexpr LogShard dropped{stored_shard.type, ShardId(5)};
  for (const LogShard& shard : {stored_shard, next_shard_, dropped}) write({state("a", 1, "x")}, 5, shard);
  open();
  EXPECT_EQ(through(next_shard_), 5U);
  files_->fails_syncs = true;
  write_rows({{key_, "value"}});
  ASSERT_TRUE(store_->drop(dropped));
  fail_flush({stored_shard.type, ShardId(6)});
  EXPECT_FALSE(store_->read_row(stored_shard, key_).has_value());
  EXPECT_FALSE(store_->scan_rows(stored_shard, {"a", "z"}).has_value());
  EXPECT_TRUE(store_->may_have(stored_shard, "b"));
  EXPECT_EQ(bytes_of("a", next_shard_), "x");
  EXPECT_EQ(bytes_of("a", dropped), "-");
}

}  // namespace
}  // namespace shoal::journal::rocks_test
