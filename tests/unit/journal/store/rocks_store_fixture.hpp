#pragma once
// A state store in a temporary directory, and the means to damage it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <sys/resource.h>

#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>

#include "journal/store/rocks_state_store.hpp"

namespace shoal::journal::rocks_test {

inline constexpr LogShard stored_shard{TypeNumber(7), ShardId(3)};

inline StoreMark mark_at(std::uint64_t through) { return {Epoch(2), OwnerId(9), Sequence(through), {}, {}}; }
inline StoredState state(std::string_view entity, std::uint64_t revision, std::string_view bytes) {
  return {entity, revision, 1, bytes};
}

class RocksStateStoreTest : public testing::Test {
 protected:
  RocksStateStoreTest() {
    std::string name = (std::filesystem::temp_directory_path() / "shoal-store-XXXXXX").string();
    root_ = mkdtemp(name.data());
    directory_ = root_ / "state-store";
  }
  ~RocksStateStoreTest() override {
    store_.reset();
    std::filesystem::remove_all(root_);
  }

  Result<OpenedStore> try_open() const {
    return open_rocks_state_store({directory_.string(), 8 * 1024 * 1024});
  }
  // Closes the one that is open.
  StoreBeginning open() {
    store_.reset();
    auto opened = try_open();
    if (!opened) {
      ADD_FAILURE() << opened.error().message;
      return StoreBeginning::damaged;
    }
    store_ = std::move(opened.value().store);
    message_ = opened.value().message;
    return opened.value().beginning;
  }

  void write(std::initializer_list<StoredState> states, std::uint64_t through,
             LogShard shard = stored_shard) {
    const auto written = store_->write(shard, {states}, mark_at(through));
    EXPECT_TRUE(written) << written.error().message;
  }
  // The bytes of the entity's state; "-" where it is not there.
  std::string bytes_of(std::string_view entity, LogShard shard = stored_shard) {
    const auto read = store_->read(shard, std::span(&entity, 1));
    if (!read) return read.error().message;
    return read.value()[0] ? read.value()[0]->bytes : "-";
  }
  std::uint64_t through(LogShard shard = stored_shard) {
    const auto mark = store_->mark(shard);
    EXPECT_TRUE(mark) << mark.error().message;
    return mark && mark.value() ? mark.value()->committed.value : 0;
  }
  std::vector<std::string> ids(LogShard shard = stored_shard) { return remaining_ids(*store_->walk(shard)); }
  static std::vector<std::string> remaining_ids(StoreWalk& walk) {
    std::vector<std::string> ids;
    for (;;) {
      auto next = walk.next();
      EXPECT_TRUE(next) << next.error().message;
      if (!next || !next.value()) return ids;
      ids.push_back(next.value()->entity);
    }
  }
  // Puts a value into the database past the store, which is closed for it and open afterwards.
  void plant(const std::string& key, const std::string& value) {
    store_.reset();
    rocksdb::DB* database = nullptr;
    ASSERT_TRUE(rocksdb::DB::Open({}, directory_.string(), &database).ok());
    EXPECT_TRUE(database->Put({}, key, value).ok());
    delete database;
    EXPECT_EQ(open(), StoreBeginning::as_left);
  }
  // Files of the database whose names end so.
  std::vector<std::filesystem::path> files(const std::string& ending) const {
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
      if (entry.path().string().ends_with(ending)) files.push_back(entry.path());
    }
    return files;
  }
  // What was written stands in a file of blocks, as after some time. The store is closed.
  std::filesystem::path settle() {
    EXPECT_EQ(open(), StoreBeginning::as_left);  // a database that opens puts its log into such files
    store_.reset();
    const auto tables = files(".sst");
    EXPECT_FALSE(tables.empty());
    return tables.empty() ? std::filesystem::path() : tables.back();
  }
  static void flip(const std::filesystem::path& path, std::uintmax_t at) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    file.seekg(static_cast<std::streamoff>(at));
    const char byte = static_cast<char>(file.get() ^ 1);
    file.seekp(static_cast<std::streamoff>(at));
    file.put(byte);
  }
  void expect_recreated(const std::string& why) {
    EXPECT_EQ(open(), StoreBeginning::damaged);
    EXPECT_THAT(message_, testing::HasSubstr(directory_.string()));
    EXPECT_THAT(message_, testing::HasSubstr(why));
    EXPECT_EQ(through(), 0U);
    EXPECT_THAT(ids(), testing::IsEmpty());
    write({state("a", 5, "new")}, 50);
    EXPECT_EQ(open(), StoreBeginning::as_left);
    EXPECT_EQ(bytes_of("a"), "new");
  }

  std::filesystem::path root_;
  std::filesystem::path directory_;
  std::unique_ptr<StateStore> store_;
  std::string message_;
};

// While it lives, the kernel refuses each write beyond so many bytes of a file.
class FileSizeLimit {
 public:
  explicit FileSizeLimit(rlim_t bytes) : handler_(std::signal(SIGXFSZ, SIG_IGN)) {
    EXPECT_EQ(getrlimit(RLIMIT_FSIZE, &before_), 0);
    const rlimit small{bytes, before_.rlim_max};
    EXPECT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  }
  ~FileSizeLimit() {
    EXPECT_EQ(setrlimit(RLIMIT_FSIZE, &before_), 0);
    std::signal(SIGXFSZ, handler_);
  }
  FileSizeLimit(const FileSizeLimit&) = delete;
  FileSizeLimit& operator=(const FileSizeLimit&) = delete;

 private:
  void (*handler_)(int);
  rlimit before_{};
};

}  // namespace shoal::journal::rocks_test
