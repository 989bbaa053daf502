#include "journal/store/rocks_opening.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "journal/store/rocks_options.hpp"
#include "journal/store/store_codec.hpp"

namespace shoal::journal {

namespace {

// Checks that an open database is a state store with a known format version.
Found inspect(rocksdb::DB& database) {
  std::string value;
  const rocksdb::Status status = database.Get({}, version_key(), &value);
  if (!status.ok() && !status.IsNotFound()) return {StoreBeginning::damaged, status.ToString()};
  if (!status.ok() || !is_version(value)) return {StoreBeginning::damaged, "its format version is unknown"};
  return {};
}

// If the CURRENT file is missing, the other files in the directory are not trusted.
Found inspect(const std::filesystem::path& directory) {
  std::error_code unseen;
  if (std::filesystem::exists(directory / "CURRENT", unseen)) return {};
  const bool is_empty = std::filesystem::is_empty(directory, unseen) || unseen;
  if (is_empty) return {StoreBeginning::made, "it did not exist"};
  return {StoreBeginning::damaged, "some of its files are missing"};
}

// Shoal 0.3.0 left write-ahead logs that were never synced. After a power cut one of them may end early, and
// RocksDB would replay the next one regardless. So only the oldest is kept, which leaves older marks.
rocksdb::Status keep_oldest_log(const std::string& directory, rocksdb::Env& env) {
  rocksdb::FileLock* lock = nullptr;
  rocksdb::Status status = env.LockFile(directory + "/LOCK", &lock);
  if (!status.ok()) return status;
  std::vector<std::string> names;
  status = env.GetChildren(directory, &names);
  std::set<std::pair<std::size_t, std::string>> logs;  // in the order of their numbers
  for (const std::string& name : names) {
    if (name.ends_with(".log") && name.find_first_not_of("0123456789") == name.rfind('.'))
      logs.emplace(name.size(), name);
  }
  for (; status.ok() && logs.size() > 1; logs.erase(std::prev(logs.end())))
    status = env.DeleteFile(directory + "/" + logs.rbegin()->second);
  env.UnlockFile(lock);
  return status;
}

Opening open_to_write(const StoreOptions& options) {
  Opening opening(options);
  opening.env->CreateDirIfMissing(options.directory).PermitUncheckedError();
  opening.status = keep_oldest_log(options.directory, *opening.env);
  if (!opening.status.ok()) return opening;
  rocksdb::DB* database = nullptr;
  opening.status = rocksdb::DB::Open(database_options(options.cache_bytes, opening.env.get()),
                                     options.directory, &database);
  opening.database.reset(database);
  opening.is_writable = true;
  return opening;
}

// Deletes table files that were being written when a write failed. They are unreferenced and waste space.
void delete_remains(const StoreOptions& options, Opening& opening) {
  rocksdb::FileLock* lock = nullptr;
  if (!opening.env->LockFile(options.directory + "/LOCK", &lock).ok()) return;
  std::vector<rocksdb::LiveFileMetaData> tables;
  opening.database->GetLiveFilesMetaData(&tables);
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(options.directory, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string name = "/" + entry->path().filename().string();
    const auto is_it = [&name](const auto& table) { return table.name == name; };
    std::error_code stays;
    if (name.ends_with(".sst") && std::ranges::none_of(tables, is_it))
      std::filesystem::remove(entry->path(), stays);
  }
  opening.env->UnlockFile(lock);
}

Begun writable(Opening opening, Found found) {
  opening.disk->begin_waiting();
  return {std::move(opening), std::move(found), {}};
}

// Closes the instance whose write failed, and then reopens the database read-only.
Begun read_only(const StoreOptions& options, Opening refused, Found found) {
  std::string why = refused.disk->why();
  refused.database.reset();
  return {open_to_read(options), std::move(found), std::move(why)};
}

}  // namespace

rocksdb::ReadOptions in_total_order() {
  rocksdb::ReadOptions options;
  options.total_order_seek = true;
  return options;
}

// RocksDB's own stall would last for as long as a flush waits for space, and would hold up the lane's reads.
rocksdb::Status Opening::write(rocksdb::WriteBatch& batch) const {
  // No `memtable_insert_hint_per_batch`: RocksDB shares that hint between its skip lists of keys and of
  // range deletions, so a batch that has both corrupts the memtable.
  rocksdb::WriteOptions options;
  options.disableWAL = options.no_slowdown = true;
  while (!disk->is_full()) {
    rocksdb::Status written = database->Write(options, &batch);
    if (!written.IsIncomplete() || !disk->pause(std::chrono::milliseconds(1))) return written;
  }
  return rocksdb::Status::Incomplete();
}

rocksdb::Status Opening::flush(FlushWait wait) const {
  rocksdb::FlushOptions options;
  options.wait = wait == FlushWait::until_synced;
  options.allow_write_stall = true;  // or it would wait for compactions
  return database->Flush(options);
}

std::vector<LogShard> Opening::shards() const {
  std::vector<LogShard> found;
  if (database == nullptr) return found;
  const std::unique_ptr<rocksdb::Iterator> at(database->NewIterator(in_total_order()));
  for (at->Seek(mark_key({})); at->Valid(); at->Next()) {
    const std::optional<LogShard> shard = shard_of_mark(at->key().ToStringView());
    if (!shard) break;
    found.push_back(*shard);
  }
  return found;
}

Opening open_to_read(const StoreOptions& options) {
  Opening opening(options);
  rocksdb::DB* database = nullptr;
  opening.status = rocksdb::DB::OpenForReadOnly(database_options(options.cache_bytes, opening.env.get()),
                                                options.directory, &database);
  opening.database.reset(database);
  if (database != nullptr && inspect(*database).beginning != StoreBeginning::as_left)
    opening.database.reset();
  if (opening.database != nullptr) delete_remains(options, opening);
  return opening;
}

Result<Begun> open_database(const StoreOptions& options, bool is_damaged) {
  Found found =
      is_damaged ? Found{StoreBeginning::damaged, {}} : inspect(std::filesystem::path(options.directory));
  if (found.beginning == StoreBeginning::as_left) {
    Opening opening = open_to_write(options);
    if (opening.disk->has_stopped()) return read_only(options, std::move(opening), {});
    found = opening.status.ok() ? inspect(*opening.database)
                                : Found{StoreBeginning::damaged, opening.status.ToString()};
    if (found.beginning == StoreBeginning::as_left) return writable(std::move(opening), {});
  }
  // DestroyDB takes the database's lock first, so a database that another process has open is left intact.
  Opening destroying(options);
  destroying.status =
      rocksdb::DestroyDB(options.directory, database_options(options.cache_bytes, destroying.env.get()));
  if (destroying.disk->has_stopped()) return read_only(options, std::move(destroying), std::move(found));
  if (!destroying.status.ok()) {
    return error(ErrorCode::already_exists,
                 "the state store in {} cannot be recreated: {}: stop the process that has it open, or else "
                 "remove the directory, which is only a cache",
                 options.directory, destroying.status.ToString());
  }
  Opening opening = open_to_write(options);
  rocksdb::WriteBatch version;
  if (opening.status.ok()) opening.status = version.Put(version_key(), version_value());
  if (opening.status.ok()) opening.status = opening.write(version);
  if (opening.status.ok()) opening.status = opening.flush(FlushWait::until_synced);
  if (opening.disk->has_stopped()) return read_only(options, std::move(opening), std::move(found));
  if (!opening.status.ok()) {
    return error(ErrorCode::failed,
                 "the state store in {} cannot be created: {}: check the directory and its disk",
                 options.directory, opening.status.ToString());
  }
  return writable(std::move(opening), std::move(found));
}

bool has_capacity(const StoreOptions& options) {
  constexpr std::size_t headroom_bytes_max = 8 * 1024 * 1024;
  std::uintmax_t bytes = std::min(options.cache_bytes / 8, headroom_bytes_max);
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(options.directory, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::error_code gone;
    const std::uintmax_t size = entry->path().extension() == ".log" ? entry->file_size(gone) : 0;
    if (!gone) bytes += size;
  }
  const std::string name = options.directory + "/room";
  const int fd = ::open(name.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return false;
  const bool has_capacity = ::posix_fallocate(fd, 0, static_cast<off_t>(bytes)) == 0;
  ::close(fd);
  ::unlink(name.c_str());
  return has_capacity;
}

}  // namespace shoal::journal
