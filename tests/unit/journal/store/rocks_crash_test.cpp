// Goal: after a power cut or a kill, the store has a prefix of its writes, which includes the recent
// checkpoints. Method: VolatileFiles drops unsynced files and data at seeded points, and each such image is
// opened and compared with a model.
#include <fmt/core.h>

#include <map>
#include <random>
#include <set>

#include "journal/store/store_codec.hpp"
#include "tests/unit/journal/store/rocks_store_fixture.hpp"

namespace shoal::journal::rocks_test {
namespace {

class RocksCrashTest : public RocksStateStoreTest {
 protected:
  static constexpr std::uint32_t shard_count = 3;
  // For each shard, the number of the write that has made its mark, and each of its states and rows.
  using Content = std::map<std::uint32_t, std::map<std::string, std::uint64_t>>;

  static LogShard shard_at(std::uint32_t index) { return {TypeNumber(1), ShardId(index)}; }
  static std::string row_key(const std::string& name) { return std::string(row_prefix_bytes, 'r') + name; }

  static Content content_of(StateStore& store) {
    Content content;
    for (std::uint32_t index = 0; index < shard_count; ++index) {
      const LogShard shard = shard_at(index);
      if (const auto mark = store.mark(shard).value()) content[index]["mark"] = mark->committed.value;
      for (const auto walk = store.walk(shard); const auto found = walk->next().value();)
        content[index][found->entity] = found->revision;
      const ScannedRows scanned = store.scan_rows(shard, {row_key(""), row_key("z")}).value();
      for (const StoredRow& row : scanned.rows) content[index][row.key] = std::stoull(row.value);
    }
    return content;
  }

  // Makes the same random change to the store and to the model.
  void change(std::mt19937& random, std::uint64_t number, Content& model) {
    const auto index = static_cast<std::uint32_t>(random() % shard_count);
    if (random() % 40 == 0) {
      model.erase(index);
      ASSERT_TRUE(store_->drop(shard_at(index)));
      return;
    }
    auto& shard = model[index];
    const bool drops_rows = random() % 20 == 0;
    if (drops_rows) shard.erase(shard.lower_bound("r"), shard.end());
    const std::string id = std::to_string(random() % 20);
    std::string bytes(20'000, ' ');
    std::mt19937 noise(random());
    std::ranges::generate(bytes, [&noise] { return static_cast<char>(noise()); });
    const StoredState next = state(id, random() % 5 == 0 ? 0 : number, bytes);
    RowWrite row{row_key(std::to_string(random() % 20)), std::to_string(number)};
    if (random() % 5 == 0) row.value.reset();
    shard["mark"] = shard[id] = shard[row.key] = number;
    if (next.revision == 0) shard.erase(id);
    if (!row.value) shard.erase(row.key);
    StoreMark mark = mark_at(number);
    mark.resume.begin = Sequence(number / 30);
    ASSERT_TRUE(store_->write(shard_at(index), {{&next, 1}, {&row, 1}, drops_rows}, mark));
  }

  OpenedStore open_image(const VolatileFiles::Image& image) const {
    const std::filesystem::path directory = root_ / "image";
    std::filesystem::remove_all(directory);
    std::filesystem::create_directory(directory);
    for (const auto& [name, bytes] : image) std::ofstream(directory / name, std::ios::binary) << bytes;
    StoreOptions options = options_;
    options.directory = directory;
    options.files = std::make_shared<VolatileFiles>();
    return std::move(open_rocks_state_store(options).value());
  }

  // Leaves a write-ahead log with two writes, as Shoal 0.3.0 does. Each adds one state.
  void write_with_log(rocksdb::DB& database, std::uint64_t first) {
    for (std::uint64_t number = first; number < first + 2; ++number) {
      rocksdb::WriteBatch batch;
      const std::string id = std::to_string(number);
      const std::string key = state_key(stored_shard, id);
      EXPECT_TRUE(batch.Put(mark_key(stored_shard), mark_value(stored_shard, mark_at(number))).ok() &&
                  batch.Put(key, state_value(key, state(id, 1, "x"))).ok() &&
                  database.Write({}, &batch).ok());
    }
  }
};

TEST_F(RocksCrashTest, APowerCutLeavesAPrefixOfTheWrites) {
  options_.cache_bytes = 512 * 1024;
  options_.flush_interval = std::chrono::milliseconds(5);
  for (std::uint32_t seed = 1; seed <= 2; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    std::filesystem::remove_all(directory_);
    options_.files = files_ = std::make_shared<VolatileFiles>(seed, 8);
    ASSERT_EQ(open(), StoreBeginning::made);
    for (const auto& image : files_->take_images())
      EXPECT_EQ(content_of(*open_image(image).store), Content{});
    std::mt19937 random(seed);
    Content model;
    std::set<Content> prefixes{model};
    for (std::uint64_t number = 1; number <= 300; ++number) {
      change(random, number, model);
      prefixes.insert(model);
      if (number % 130 == 0) {
        ASSERT_EQ(open(), StoreBeginning::as_left);
      }
    }
    store_.reset();
    std::set<Content> seen;
    for (const auto& image : files_->take_images()) {
      const OpenedStore opened = open_image(image);
      const Content found = *seen.insert(content_of(*opened.store)).first;
      // While the database opens, CURRENT may name a manifest that its directory has not yet synced.
      const std::string& current = image.at("CURRENT");
      const bool has_manifest = image.contains(current.substr(0, current.find('\n')));
      EXPECT_EQ(opened.beginning, has_manifest ? StoreBeginning::as_left : StoreBeginning::damaged)
          << opened.message;
      ASSERT_TRUE(prefixes.contains(found)) << testing::PrintToString(found);
    }
    EXPECT_GE(seen.size(), 5U);
    EXPECT_EQ(content_of(*open_image(files_->cut_now()).store), model) << "a clean stop loses nothing";
  }
}

TEST_F(RocksCrashTest, EachNewCheckpointReachesTheDiskWithoutFurtherWrites) {
  options_.flush_interval = std::chrono::milliseconds(20);
  open();
  StoreMark mark = mark_at(9);
  mark.resume.log.erased_ms = 1'800'000'000'000;
  mark.resume.log.earlier_erased_ms = 1'700'000'000'000;
  for (Sequence* begin : {&mark.resume.begin, &mark.checkpoint_begin, &mark.resume.begin}) {
    ++begin->value;
    ASSERT_TRUE(store_->write(stored_shard, {}, mark));
    ASSERT_TRUE(
        comes_true([&] { return open_image(files_->cut_now()).store->mark(stored_shard).value() == mark; }));
  }
  ASSERT_TRUE(store_->drop(stored_shard));
  EXPECT_TRUE(comes_true([&] { return open_image(files_->cut_now()).shards.empty(); }));
}

TEST_F(RocksCrashTest, ThousandsOfShardsShareOneFlush) {
  options_.flush_interval = std::chrono::hours(1);
  open();
  const int table_count = files_->table_count;
  StoreMark mark = mark_at(9);
  mark.resume.begin = Sequence(5);
  for (std::uint32_t index = 0; index < 3'000; ++index) ASSERT_TRUE(store_->write(shard_at(index), {}, mark));
  store_.reset();
  EXPECT_LE(files_->table_count - table_count, 2) << "the second is that of the stop";
  EXPECT_EQ(try_open().value().shards.size(), 3'000U);
}

// The older log is cut within and between its two records, while the newer one survives.
TEST_F(RocksCrashTest, TheWriteAheadLogsOfAnEarlierReleaseLeaveNoHole) {
  open();
  auto database = open_directly();
  write_with_log(*database, 1);
  rocksdb::FlushOptions begin_only;
  begin_only.wait = false;
  ASSERT_TRUE(database->PauseBackgroundWork().ok() && database->Flush(begin_only).ok());
  write_with_log(*database, 3);
  VolatileFiles::Image image;
  for (const auto& path : files("")) {
    std::ifstream file(path, std::ios::binary);
    image[path.filename()].assign(std::istreambuf_iterator<char>(file), {});
  }
  const auto logs = files(".log");
  EXPECT_TRUE(database->ContinueBackgroundWork().ok());
  database.reset();
  ASSERT_EQ(logs.size(), 2U);
  image["notes.log"] = "not of the database";
  std::string& older = image[logs[0].filename()];
  const std::string whole = older;
  std::set<std::uint64_t> marks;
  for (std::size_t quarters = 0; quarters <= 4; ++quarters) {
    older = whole.substr(0, whole.size() * quarters / 4);
    store_ = open_image(image).store;
    EXPECT_EQ(ids().size(), *marks.insert(through()).first) << quarters;
    store_.reset();
  }
  EXPECT_THAT(marks, testing::ElementsAre(0, 1, 2));
  EXPECT_TRUE(std::filesystem::exists(root_ / "image/notes.log"));
}

}  // namespace
}  // namespace shoal::journal::rocks_test
