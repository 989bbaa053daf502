#include "journal/store/rocks_opening.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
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

Opening open_to_write(const StoreOptions& options) {
  Opening opening;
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
  Opening opening;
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
    if (found.beginning == StoreBeginning::as_left) return Begun{std::move(opening), {}, {}};
  }
  // DestroyDB takes the database's lock first, so a database that another process has open is left intact.
  Opening destroying;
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
  if (opening.status.ok()) opening.status = opening.database->Put({}, version_key(), version_value());
  if (opening.disk->has_stopped()) return read_only(options, std::move(opening), std::move(found));
  if (!opening.status.ok()) {
    return error(ErrorCode::failed,
                 "the state store in {} cannot be created: {}: check the directory and its disk",
                 options.directory, opening.status.ToString());
  }
  return Begun{std::move(opening), std::move(found), {}};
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
