#include "journal/store/rocks_state_store.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <system_error>
#include <utility>

#include "journal/store/rocks_disk.hpp"
#include "journal/store/rocks_options.hpp"
#include "journal/store/store_codec.hpp"

namespace shoal::journal {

namespace {

rocksdb::Slice slice(std::string_view bytes) { return {bytes.data(), bytes.size()}; }
std::string_view view(const rocksdb::Slice& bytes) { return {bytes.data(), bytes.size()}; }

std::string name_of(LogShard shard) {
  return fmt::format("type number {} shard {}", shard.type.value, shard.shard.value);
}

// A checksum mismatch in a database block is treated as corruption, like one in a value.
Error failed_to(std::string_view what, LogShard shard, const rocksdb::Status& status) {
  const ErrorCode code = status.IsCorruption() ? ErrorCode::refused : ErrorCode::failed;
  return error(code, "the state store cannot {} {}: {}", what, name_of(shard), status.ToString());
}

Error damaged(std::string_view what, LogShard shard) {
  return error(ErrorCode::refused, "the state store's {} of {} is damaged", what, name_of(shard));
}

Result<ReadState> state_from(LogShard shard, std::string_view key, std::string_view value) {
  const auto state = state_of(key, value);
  if (!state) return damaged("entity state", shard);
  return copy_of(*state);
}

// An open instance of the database. Its members are destroyed in reverse order.
struct Opening {
  std::shared_ptr<RocksDisk> disk = std::make_shared<RocksDisk>();
  std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(disk);
  std::unique_ptr<rocksdb::DB> database;  // null if the database is missing or unreadable
  rocksdb::Status status;
  bool is_writable = false;

  bool takes_writes() const { return is_writable && !disk->has_stopped(); }
  std::vector<LogShard> shards() const {
    std::vector<LogShard> found;
    if (database == nullptr) return found;
    const std::unique_ptr<rocksdb::Iterator> at(database->NewIterator({}));
    for (at->Seek(slice(mark_key({}))); at->Valid(); at->Next()) {
      const std::optional<LogShard> shard = shard_of_mark(view(at->key()));
      if (!shard) break;
      found.push_back(*shard);
    }
    return found;
  }
};

struct Found {
  StoreBeginning beginning = StoreBeginning::as_left;
  std::string why;
};

// Checks that an open database is a state store with a known format version.
Found inspect(rocksdb::DB& database) {
  std::string value;
  const rocksdb::Status status = database.Get({}, slice(version_key()), &value);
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

// Opens the database read-only, in the state that it had when a write failed.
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

struct Begun {
  Opening opening;
  Found found;
  std::string refused;  // why it is read-only; empty if it is writable
};

// Closes the instance whose write failed, and then reopens the database read-only.
Begun read_only(const StoreOptions& options, Opening refused, Found found) {
  std::string why = refused.disk->why();
  refused.database.reset();
  return {open_to_read(options), std::move(found), std::move(why)};
}

// Opens the existing database, or recreates it.
Result<Begun> begin(const StoreOptions& options) {
  Found found = inspect(std::filesystem::path(options.directory));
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
  if (opening.status.ok())
    opening.status = opening.database->Put({}, slice(version_key()), slice(version_value()));
  if (opening.disk->has_stopped()) return read_only(options, std::move(opening), std::move(found));
  if (!opening.status.ok()) {
    return error(ErrorCode::failed,
                 "the state store in {} cannot be created: {}: check the directory and its disk",
                 options.directory, opening.status.ToString());
  }
  return Begun{std::move(opening), std::move(found), {}};
}

// Whether the disk has room to open the database, which may write a second copy of its write-ahead logs.
bool has_capacity(const StoreOptions& options) {
  std::uintmax_t bytes = options.cache_bytes / 8;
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

// After a failed write, the database is reopened: read-only while the disk is full, and writable as soon as
// there is space.
class RocksStateStore final : public StateStore {
 public:
  RocksStateStore(StoreOptions options, Begun begun)
      : options_(std::move(options)),
        opening_(std::move(begun.opening)),
        refused_(std::move(begun.refused)) {}

  Result<std::optional<StoreMark>> mark(LogShard shard) override {
    return reading([&](rocksdb::DB* database) -> Result<std::optional<StoreMark>> {
      if (is_hidden(shard) || database == nullptr) return std::optional<StoreMark>();
      // From now on, the shard's owner knows what the store contains.
      know(shard, Known::as_stored);
      std::string value;
      const rocksdb::Status status = database->Get({}, slice(mark_key(shard)), &value);
      if (status.IsNotFound()) return std::optional<StoreMark>();
      if (!status.ok()) return failed_to("read the mark of", shard, status);
      const auto mark = mark_of(shard, value);
      if (!mark) return damaged("mark", shard);
      return mark;
    });
  }

  Result<void> write(LogShard shard, std::span<const StoredState> states, const StoreMark& mark) override {
    if (!takes_writes()) reopen();
    const std::shared_lock lock(mutex_);
    SHOAL_TRYV(check(shard));
    if (!opening_.takes_writes()) return cannot_write();
    rocksdb::WriteBatch batch;
    rocksdb::Status status;
    if (is_hidden(shard)) status = forget(shard, batch);
    if (status.ok()) status = batch.Put(slice(mark_key(shard)), slice(mark_value(shard, mark)));
    if (status.ok()) status = add(shard, states, batch);
    rocksdb::WriteOptions sorted;
    sorted.memtable_insert_hint_per_batch = true;
    if (status.ok()) status = opening_.database->Write(sorted, &batch);
    if (opening_.disk->has_stopped()) return cannot_write();
    if (!status.ok()) return failed_to("write", shard, status);
    know(shard, Known::as_stored);
    return success();
  }

  Result<std::vector<std::optional<ReadState>>> read(LogShard shard,
                                                     std::span<const std::string_view> entities) override {
    std::vector<std::string> keys;
    for (const std::string_view entity : entities) keys.push_back(state_key(shard, entity));
    return reading([&](rocksdb::DB* database) { return read(database, shard, keys); });
  }

  std::unique_ptr<StoreWalk> walk_from(LogShard shard, std::uint32_t tag) override {
    return std::make_unique<Walk>(*this, shard, tag);
  }

  // States that cannot be deleted yet are hidden from now on.
  Result<void> drop(LogShard shard) override {
    const std::shared_lock lock(mutex_);
    if (opening_.takes_writes()) {
      rocksdb::WriteBatch batch;
      rocksdb::Status status = forget(shard, batch);
      if (status.ok()) status = opening_.database->Write({}, &batch);
      if (!opening_.disk->has_stopped()) {
        if (!status.ok()) return failed_to("drop", shard, status);
        know(shard, Known::as_stored);
        return success();
      }
    }
    know(shard, Known::hidden);
    return success();
  }

  // Returns zeros while the database is being reopened, so that a status request does not block.
  StoreSize size() override {
    const std::shared_lock lock(mutex_, std::try_to_lock);
    if (!lock || opening_.database == nullptr) return {};
    return {number("estimate-num-keys"), number("total-sst-files-size")};
  }

 private:
  // How a shard's stored states relate to what its owner expects. `hidden`: the shard was dropped but is
  // still on disk. `lost`: the states are gone, and the owner does not know that yet.
  enum class Known : std::uint8_t { as_stored, hidden, lost };

  class Walk final : public StoreWalk {
   public:
    Walk(RocksStateStore& store, LogShard shard, std::uint32_t tag)
        : store_(store), shard_(shard), from_(states_from(shard, tag)), end_(states_end(shard)) {
      const std::lock_guard lock(store_.known_mutex_);
      store_.walks_.push_back(this);
    }
    ~Walk() override {
      const std::shared_lock open(store_.mutex_);  // destroy the iterator before its database
      at_.reset();
      const std::lock_guard lock(store_.known_mutex_);
      std::erase(store_.walks_, this);
    }
    Walk(const Walk&) = delete;
    Walk& operator=(const Walk&) = delete;

    Result<std::optional<ReadState>> next() override {
      SHOAL_TRY(state, store_.reading([this](rocksdb::DB* database) { return advance(database); }));
      is_at_last_ = true;
      if (state) from_ = state_key(shard_, state->entity) + '\0';
      return state;
    }
    // Called before the database closes; the walk resumes after reopening. Requires: no read is in progress.
    void release() { at_.reset(); }

   private:
    Result<std::optional<ReadState>> advance(rocksdb::DB* database) {
      SHOAL_TRYV(store_.check(shard_));
      if (database == nullptr || store_.is_hidden(shard_)) return std::optional<ReadState>();
      if (at_ == nullptr) {
        rocksdb::ReadOptions options;
        options.iterate_upper_bound = &end_slice_;
        options.fill_cache = false;  // a scan must not evict hot blocks
        at_.reset(database->NewIterator(options));
        at_->Seek(slice(from_));
      } else if (is_at_last_ && at_->Valid()) {
        at_->Next();
      }
      is_at_last_ = false;
      if (!at_->Valid()) {
        if (!at_->status().ok()) return failed_to("scan", shard_, at_->status());
        return std::optional<ReadState>();
      }
      SHOAL_TRY(state, state_from(shard_, view(at_->key()), view(at_->value())));
      return std::optional(std::move(state));
    }

    RocksStateStore& store_;
    const LogShard shard_;
    std::string from_;  // the smallest key not yet returned
    const std::string end_;
    const rocksdb::Slice end_slice_ = slice(end_);  // the iterator refers to it
    std::unique_ptr<rocksdb::Iterator> at_;         // null before the start, and after `release`
    bool is_at_last_ = false;                       // the iterator is at the last returned key
  };

  // Returns the result of `read`, which queries the database. After a failed write the database may have
  // partially written files, so it is reopened first.
  template <class Read>
  auto reading(Read&& read) -> decltype(read(nullptr)) {
    for (;;) {
      {
        const std::shared_lock lock(mutex_);
        auto found = read(opening_.database.get());
        if (!opening_.disk->has_stopped()) return found;
      }
      reopen();
    }
  }

  Result<std::vector<std::optional<ReadState>>> read(rocksdb::DB* database, LogShard shard,
                                                     const std::vector<std::string>& keys) const {
    SHOAL_TRYV(check(shard));
    std::vector<std::optional<ReadState>> states(keys.size());
    if (database == nullptr || is_hidden(shard)) return states;
    const std::vector<rocksdb::Slice> slices(keys.begin(), keys.end());
    std::vector<rocksdb::PinnableSlice> values(keys.size());
    std::vector<rocksdb::Status> statuses(keys.size());
    database->MultiGet({}, database->DefaultColumnFamily(), keys.size(), slices.data(), values.data(),
                       statuses.data());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (statuses[i].IsNotFound()) continue;
      if (!statuses[i].ok()) return failed_to("read a state of", shard, statuses[i]);
      SHOAL_TRY(state, state_from(shard, keys[i], view(values[i])));
      states[i] = std::move(state);
    }
    return states;
  }

  // Adds the states in tag order, so that each insertion into the memtable begins near the previous one.
  static rocksdb::Status add(LogShard shard, std::span<const StoredState> states,
                             rocksdb::WriteBatch& batch) {
    std::vector<std::pair<std::uint32_t, const StoredState*>> sorted;
    sorted.reserve(states.size());
    for (const StoredState& state : states) sorted.emplace_back(tag_of(state.entity), &state);
    std::ranges::sort(sorted);
    rocksdb::Status status;
    for (auto next = sorted.begin(); status.ok() && next != sorted.end(); ++next) {
      const StoredState* state = next->second;
      const std::string key = state_key(shard, state->entity);
      status = state->revision == 0 ? batch.Delete(key) : batch.Put(key, slice(state_value(key, *state)));
    }
    return status;
  }

  static rocksdb::Status forget(LogShard shard, rocksdb::WriteBatch& batch) {
    rocksdb::Status status = batch.Delete(slice(mark_key(shard)));
    if (status.ok()) status = batch.DeleteRange(slice(states_begin(shard)), slice(states_end(shard)));
    return status;
  }

  bool takes_writes() const {
    const std::shared_lock lock(mutex_);
    return opening_.takes_writes();
  }

  // Readers and writers are blocked while the database is reopened.
  void reopen() {
    const bool may_write = [this] {
      const std::lock_guard lock(capacity_mutex_);
      return has_capacity(options_);
    }();
    const std::unique_lock lock(mutex_);
    if (opening_.takes_writes()) return;  // another lane was faster
    if (!opening_.disk->has_stopped() && !may_write) return;
    if (opening_.disk->has_stopped()) refused_ = opening_.disk->why();
    const std::lock_guard known_lock(known_mutex_);
    for (Walk* walk : walks_) walk->release();
    const bool had_states = opening_.database != nullptr;
    opening_.database.reset();
    if (may_write) {
      auto begun = begin(options_);
      if (begun) {
        opening_ = std::move(begun.value().opening);
        refused_ = std::move(begun.value().refused);
        if (had_states && begun.value().found.beginning != StoreBeginning::as_left) {
          for (auto& [shard, known] : known_) known = Known::lost;
        }
        return;
      }
      refused_ = begun.error().message;
    }
    opening_ = open_to_read(options_);
  }

  Error cannot_write() const {
    const std::string why = opening_.disk->has_stopped() ? opening_.disk->why() : refused_;
    return error(ErrorCode::failed, "the state store in {} cannot be written: {}", options_.directory, why);
  }

  void know(LogShard shard, Known known) {
    const std::lock_guard lock(known_mutex_);
    known_[shard] = known;
  }
  bool is(LogShard shard, Known known) const {
    const std::lock_guard lock(known_mutex_);
    const auto found = known_.find(shard);
    return found != known_.end() && found->second == known;
  }
  bool is_hidden(LogShard shard) const { return is(shard, Known::hidden); }
  Result<void> check(LogShard shard) const {
    if (!is(shard, Known::lost)) return success();
    return error(ErrorCode::refused, "the state store lost {} when it was recreated", name_of(shard));
  }

  std::uint64_t number(const std::string& property) const {
    std::uint64_t number = 0;
    opening_.database->GetIntProperty("rocksdb." + property, &number);
    return number;
  }

  const StoreOptions options_;
  std::mutex capacity_mutex_;        // guards the file that probes for free space
  mutable std::shared_mutex mutex_;  // held exclusively to reopen the database
  Opening opening_;
  std::string refused_;             // why the store is read-only
  mutable std::mutex known_mutex_;  // guards the members below
  std::map<LogShard, Known> known_;
  std::vector<Walk*> walks_;
};

}  // namespace

Result<OpenedStore> open_rocks_state_store(const StoreOptions& options) {
  std::error_code made;
  std::filesystem::create_directories(options.directory, made);
  if (made && made != std::errc::no_space_on_device) {
    return error(ErrorCode::failed,
                 "the state store in {} cannot be created: {}: check the directory and its disk",
                 options.directory, made.message());
  }
  SHOAL_TRY(begun, begin(options));
  const Found found = begun.found;
  std::vector<LogShard> shards = begun.opening.shards();
  return OpenedStore{std::make_unique<RocksStateStore>(options, std::move(begun)), found.beginning,
                     found.why.empty()
                         ? ""
                         : fmt::format("creating a new state store in {}: {}", options.directory, found.why),
                     std::move(shards)};
}

}  // namespace shoal::journal
