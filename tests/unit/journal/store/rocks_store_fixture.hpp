#pragma once
// A state store in a temporary directory, and the means to damage it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <sys/resource.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>

#include "journal/store/rocks_state_store.hpp"
#include "tests/unit/journal/store/volatile_files.hpp"
#include "tests/waiting.hpp"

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
    options_ = {directory_, 8 * 1024 * 1024, std::chrono::milliseconds(10), files_};
  }
  ~RocksStateStoreTest() override {
    store_.reset();
    std::filesystem::remove_all(root_);
  }

  Result<OpenedStore> try_open() const { return open_rocks_state_store(options_); }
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
    put_in_log(key, value);
    EXPECT_EQ(open(), StoreBeginning::as_left);
  }
  void put_in_log(const std::string& key, const std::string& value) {
    EXPECT_TRUE(open_directly()->Put({}, key, value).ok());
  }
  // Closes the store, and opens its database with a single write-ahead log, which the store will replay.
  std::unique_ptr<rocksdb::DB> open_directly(const rocksdb::Options& options = {}) {
    store_.reset();
    for (const auto& log : files(".log")) {
      if (std::filesystem::is_empty(log)) std::filesystem::remove(log);
    }
    rocksdb::DB* database = nullptr;
    EXPECT_TRUE(rocksdb::DB::Open(options, directory_.string(), &database).ok());
    return std::unique_ptr<rocksdb::DB>(database);
  }
  // Files of the database whose names end so, the oldest first.
  std::vector<std::filesystem::path> files(const std::string& ending) const {
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
      if (entry.path().string().ends_with(ending)) files.push_back(entry.path());
    }
    std::ranges::sort(files);
    return files;
  }
  // Closes the store, and returns the table that has the latest writes.
  std::filesystem::path settle() {
    store_.reset();
    const auto tables = files(".sst");
    EXPECT_FALSE(tables.empty());
    return tables.empty() ? std::filesystem::path() : tables.back();
  }
  // Writes until the store notices that a flush has failed or has to wait, and returns the error.
  Error fail_flush(LogShard shard = stored_shard) {
    Result<void> written = success();
    StoreMark mark = mark_at(5);
    mark.resume.begin = Sequence(++resume_begin_);
    EXPECT_TRUE(comes_true([&] { return !(written = store_->write(shard, {}, mark)); }));
    return written ? error(ErrorCode::failed, "no write has failed") : written.error();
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
  std::shared_ptr<VolatileFiles> files_ = std::make_shared<VolatileFiles>();
  StoreOptions options_;
  std::uint64_t resume_begin_ = 0;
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
