#include "journal/store/rocks_state_store.hpp"

#include <fmt/core.h>
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <system_error>
#include <utility>

#include "journal/store/flush_pacer.hpp"
#include "journal/store/rocks_opening.hpp"
#include "journal/store/store_codec.hpp"

namespace shoal::journal {

namespace {

// The read that follows a hit probes the filters again. So while a lane has only hits, it guesses instead.
constexpr std::uint64_t hit_streak_min = 16;
constexpr std::uint64_t guesses_per_probe = 16;
thread_local std::uint64_t hit_streak = 0;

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

// Requires: `take_read_error` was called before the iterator was moved.
rocksdb::Status status_of(const rocksdb::Iterator& at) {
  return at.status().ok() ? RocksDisk::take_read_error() : at.status();
}

Error damaged(std::string_view what, LogShard shard) {
  return error(ErrorCode::refused, "the state store's {} of {} is damaged", what, name_of(shard));
}

Result<ReadState> state_from(LogShard shard, std::string_view key, std::string_view value) {
  const auto state = state_of(key, value);
  if (!state) return damaged("entity state", shard);
  return copy_of(*state);
}

// The parts of a mark that decide how much of the log a recovery needs.
using Starts = std::pair<Sequence, Sequence>;
Starts starts_of(const StoreMark& mark) { return {mark.checkpoint_begin, mark.resume.begin}; }

// After its disk has stopped, the database is reopened: read-only at first, and writable once there is space.
class RocksStateStore final : public StateStore {
 public:
  RocksStateStore(StoreOptions options, Begun begun)
      : options_(std::move(options)),
        opening_(std::move(begun.opening)),
        refused_(std::move(begun.refused)) {}
  ~RocksStateStore() override {
    opening_.disk->end_waiting();
    if (opening_.takes_writes()) opening_.flush(FlushWait::until_synced).PermitUncheckedError();
  }

  Result<std::optional<StoreMark>> mark(LogShard shard) override {
    return reading([&](rocksdb::DB* database) -> Result<std::optional<StoreMark>> {
      if (condition_of(shard) != Condition::as_stored || database == nullptr) return std::nullopt;
      std::string value;
      const rocksdb::Status status = database->Get({}, slice(mark_key(shard)), &value);
      if (status.IsNotFound()) return std::optional<StoreMark>();
      if (!status.ok()) return failed_read("read the mark of", shard, status);
      const auto mark = mark_of(shard, value);
      if (!mark) return damaged("mark", shard);
      const std::lock_guard lock(known_mutex_);
      known_.try_emplace(shard, Known{Condition::as_stored, starts_of(*mark)});
      return mark;
    });
  }

  Result<void> write(LogShard shard, const StoreBatch& changes, const StoreMark& mark) override {
    if (!takes_writes()) reopen();
    const std::shared_lock lock(mutex_);
    SHOAL_TRY(is_visible, check(shard));
    if (!opening_.takes_writes()) return cannot_write();
    rocksdb::WriteBatch batch;
    rocksdb::Status status = is_visible ? rocksdb::Status() : forget(shard, batch);
    if (status.ok() && changes.drops_rows) status = delete_prefix(rows_begin(shard), batch);
    if (status.ok()) status = batch.Put(mark_key(shard), mark_value(shard, mark));
    if (status.ok()) status = add(shard, changes.rows, batch);
    if (status.ok()) status = add(shard, changes.states, batch);
    if (status.ok()) status = commit(batch);
    const std::lock_guard known_lock(known_mutex_);
    Known& known = known_[shard];
    if (status.ok() && known.starts.value_or(Starts{}) != starts_of(mark)) flushes_.request();
    if (status.ok()) known = {Condition::as_stored, starts_of(mark), true};
    if (opening_.disk->has_stopped() || status.IsIncomplete()) return cannot_write();
    if (!status.ok()) return failed_to("write", shard, status);
    return success();
  }

  Result<std::vector<std::optional<ReadState>>> read(LogShard shard,
                                                     std::span<const std::string_view> entities) override {
    std::vector<std::string> keys;
    for (const std::string_view entity : entities) keys.push_back(state_key(shard, entity));
    return reading([&](rocksdb::DB* database) { return read(database, shard, keys); });
  }

  bool may_have(LogShard shard, std::string_view entity) override {
    const std::shared_lock lock(mutex_, std::try_to_lock);
    if (!lock || opening_.disk->has_stopped()) return true;
    const Condition condition = condition_of(shard);
    if (condition != Condition::as_stored || opening_.database == nullptr)
      return condition == Condition::lost;
    if (hit_streak >= hit_streak_min && ++hit_streak % guesses_per_probe != 0) return true;
    std::string unused;
    const bool may_exist = opening_.database->KeyMayExist({}, state_key(shard, entity), &unused);
    hit_streak = may_exist ? hit_streak + 1 : 0;
    return may_exist;
  }

  Result<std::optional<std::string>> read_row(LogShard shard, std::string_view row) override {
    const std::string key = rows_begin(shard).append(row);
    return reading([&](rocksdb::DB* database) -> Result<std::optional<std::string>> {
      SHOAL_TRY(is_visible, check(shard));
      if (!is_visible) return std::optional<std::string>();
      rocksdb::PinnableSlice value;
      const rocksdb::Status status = database->Get({}, database->DefaultColumnFamily(), key, &value);
      if (status.IsNotFound()) return std::optional<std::string>();
      if (!status.ok()) return failed_read("read a row of", shard, status);
      const auto bytes = row_of(key, view(value));
      if (!bytes) return damaged("row", shard);
      return std::optional<std::string>(*bytes);
    });
  }

  Result<ScannedRows> scan_rows(LogShard shard, const RowScan& scan) override {
    return reading([&](rocksdb::DB* database) -> Result<ScannedRows> {
      SHOAL_TRY(is_visible, check(shard));
      return is_visible ? scan_rows(*database, shard, scan) : ScannedRows{};
    });
  }

  std::unique_ptr<StoreWalk> walk_from(LogShard shard, std::uint32_t tag) override {
    return std::make_unique<Walk>(*this, shard, tag);
  }

  // States that cannot be deleted yet are hidden from now on.
  Result<void> drop(LogShard shard) override {
    const std::shared_lock lock(mutex_);
    if (const std::lock_guard known_lock(known_mutex_); unreadable_.contains(shard))
      unreadable_[shard] = true;
    if (opening_.takes_writes()) {
      rocksdb::WriteBatch batch;
      rocksdb::Status status = is_absent(shard) ? rocksdb::Status() : forget(shard, batch);
      if (status.ok() && batch.Count() > 0) status = commit(batch);
      if (!opening_.disk->has_stopped() && !status.IsIncomplete()) {
        if (!status.ok()) return failed_to("drop", shard, status);
        note_drop(shard, {.is_changed = true});
        return success();
      }
    }
    note_drop(shard, {Condition::hidden});
    return success();
  }

  // Returns zeros while the database is being reopened, so that a status request does not block.
  StoreSize size() override {
    const std::shared_lock lock(mutex_, std::try_to_lock);
    if (!lock || opening_.database == nullptr) return {};
    return {number("estimate-num-keys"), number("total-sst-files-size")};
  }

  std::uint64_t disk_bytes(TypeNumber type) override {
    const std::shared_lock lock(mutex_);
    if (opening_.database == nullptr) return 0;
    rocksdb::SizeApproximationOptions options;
    options.include_memtables = true;
    std::uint64_t sum = 0;
    for (const auto begin_of : {states_begin, rows_begin}) {
      const std::string from = begin_of({type, ShardId{0}});
      const std::string to = end_of(begin_of({type, ShardId{UINT32_MAX}}));
      const rocksdb::Range range(from, to);
      std::uint64_t bytes = 0;
      rocksdb::DB& database = *opening_.database;
      if (database.GetApproximateSizes(options, database.DefaultColumnFamily(), &range, 1, &bytes).ok())
        sum += bytes;
    }
    return sum;
  }

 private:
  // How a shard's stored states relate to what its owner expects. `hidden`: the shard was dropped but is
  // still on disk. `lost`: the states are gone, and the owner does not know that yet.
  enum class Condition : std::uint8_t { as_stored, hidden, lost };
  struct Known {
    Condition condition = Condition::as_stored;
    std::optional<Starts> starts{};  // of the mark that the database must have
    bool is_changed = false;         // since the database was opened
  };

  class Walk final : public StoreWalk {
   public:
    Walk(RocksStateStore& store, LogShard shard, std::uint32_t tag)
        : store_(store), shard_(shard), from_(states_from(shard, tag)), end_(end_of(states_begin(shard))) {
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
      SHOAL_TRY(is_visible, store_.check(shard_));
      if (!is_visible) return std::optional<ReadState>();
      if (at_ == nullptr) {
        rocksdb::ReadOptions options = in_total_order();
        options.iterate_upper_bound = &end_slice_;
        options.fill_cache = false;  // a scan must not evict hot blocks
        at_.reset(database->NewIterator(options));
        at_->Seek(slice(from_));
      } else if (is_at_last_ && at_->Valid()) {
        at_->Next();
      }
      is_at_last_ = false;
      if (const auto status = status_of(*at_); !status.ok())
        return store_.failed_read("scan", shard_, status);
      if (!at_->Valid()) return std::optional<ReadState>();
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
        RocksDisk::take_read_error();
        auto found = read(opening_.database.get());
        if (!opening_.disk->has_stopped()) return found;
      }
      reopen();
    }
  }

  // Dropping a shard leaves an unreadable block in its file, where scans still pass over it. So if a read
  // fails again after the drop, the database is recreated. Requires: `mutex_` is held.
  Error failed_read(std::string_view what, LogShard shard, const rocksdb::Status& status) {
    const std::lock_guard lock(known_mutex_);
    if (unreadable_[shard] && opening_.takes_writes()) {
      is_damaged_ = true;
      opening_.disk->stop(status);
    }
    return failed_to(what, shard, status);
  }

  Result<std::vector<std::optional<ReadState>>> read(rocksdb::DB* database, LogShard shard,
                                                     const std::vector<std::string>& keys) {
    SHOAL_TRY(is_visible, check(shard));
    std::vector<std::optional<ReadState>> states(keys.size());
    if (!is_visible) return states;
    const std::vector<rocksdb::Slice> slices(keys.begin(), keys.end());
    std::vector<rocksdb::PinnableSlice> values(keys.size());
    std::vector<rocksdb::Status> statuses(keys.size());
    database->MultiGet({}, database->DefaultColumnFamily(), keys.size(), slices.data(), values.data(),
                       statuses.data());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (statuses[i].IsNotFound()) continue;
      if (!statuses[i].ok()) return failed_read("read a state of", shard, statuses[i]);
      SHOAL_TRY(state, state_from(shard, keys[i], view(values[i])));
      states[i] = std::move(state);
    }
    return states;
  }

  Result<ScannedRows> scan_rows(rocksdb::DB& database, LogShard shard, const RowScan& scan) {
    const std::string prefix = rows_begin(shard);
    const std::string from = prefix + scan.from;
    const std::string to = prefix + scan.to;
    const rocksdb::Slice lower(from);
    const rocksdb::Slice upper(to);
    rocksdb::ReadOptions options;
    options.total_order_seek = row_prefix_of(from).empty() || row_prefix_of(from) != row_prefix_of(to);
    options.fill_cache = !options.total_order_seek;  // a scan of many entities must not evict hot blocks
    options.iterate_lower_bound = &lower;
    options.iterate_upper_bound = &upper;
    options.max_skippable_internal_keys = scan.deleted_max;
    const std::unique_ptr<rocksdb::Iterator> at(database.NewIterator(options));
    scan.is_descending ? at->SeekForPrev(upper) : at->Seek(lower);
    ScannedRows found;
    for (std::size_t bytes = 0; at->Valid(); scan.is_descending ? at->Prev() : at->Next()) {
      const auto value = row_of(view(at->key()), view(at->value()));
      if (!value) return damaged("row", shard);
      found.rows.push_back({std::string(view(at->key()).substr(prefix.size())), std::string(*value)});
      bytes += found.rows.back().key.size() + value->size();
      found.is_end = found.rows.size() < scan.count_max && bytes < scan.bytes_max;
      if (!found.is_end) break;
    }
    std::string key;
    rocksdb::Status status = at->status().IsIncomplete() ? RocksDisk::take_read_error() : status_of(*at);
    if (status.ok() && !at->status().ok()) status = at->GetProperty("rocksdb.iterator.internal-key", &key);
    if (!status.ok()) return failed_read("scan the rows of", shard, status);
    if (!key.empty()) found.rows.push_back({key.substr(prefix.size()), {}});
    return ScannedRows{std::move(found.rows), found.is_end && key.empty()};
  }

  // Once a compaction has failed to read a file, the database refuses all writes until it is reopened.
  rocksdb::Status commit(rocksdb::WriteBatch& batch) {
    rocksdb::Status status = opening_.write(batch);
    if (status.IsCorruption() && !opening_.disk->has_stopped()) is_damaged_ = true;
    if (!status.ok() && !status.IsIncomplete()) opening_.disk->stop(status);
    return status;
  }

  static rocksdb::Status add(LogShard shard, std::span<const RowWrite> rows, rocksdb::WriteBatch& batch) {
    std::string key = rows_begin(shard);
    const std::size_t prefix_bytes = key.size();
    rocksdb::Status status;
    for (auto row = rows.begin(); status.ok() && row != rows.end(); ++row) {
      key.replace(prefix_bytes, std::string::npos, row->key);
      if (row->value) status = batch.Put(key, row_value(key, *row->value));
      if (!row->value) status = row->is_prefix ? delete_prefix(key, batch) : batch.Delete(key);
    }
    return status;
  }

  // Adds the states in tag order, so that each insertion into the memtable begins near the previous one.
  static rocksdb::Status add(LogShard shard, std::span<const StoredState> states,
                             rocksdb::WriteBatch& batch) {
    std::vector<std::pair<std::uint32_t, const StoredState*>> sorted;
    sorted.reserve(states.size());
    for (const StoredState& state : states) sorted.emplace_back(tag_of(state.entity), &state);
    std::ranges::sort(sorted);
    rocksdb::Status status;
    for (auto at = sorted.begin(); status.ok() && at != sorted.end(); ++at) {
      const std::string key = state_key(shard, at->second->entity);
      status = at->second->revision == 0 ? batch.Delete(key) : batch.Put(key, state_value(key, *at->second));
    }
    return status;
  }

  // Each range deletion makes the next read sort all of them again, so many new shards would take quadratic
  // time. A shard without a mark has no other keys, as they are written and deleted together.
  bool is_absent(LogShard shard) const {
    std::string mark;
    RocksDisk::take_read_error();
    return opening_.database->Get({}, mark_key(shard), &mark).IsNotFound() &&
           RocksDisk::take_read_error().ok();
  }

  static rocksdb::Status delete_prefix(const std::string& prefix, rocksdb::WriteBatch& batch) {
    return batch.DeleteRange(prefix, end_of(prefix));
  }
  static rocksdb::Status forget(LogShard shard, rocksdb::WriteBatch& batch) {
    rocksdb::Status status = batch.Delete(mark_key(shard));
    if (status.ok()) status = delete_prefix(rows_begin(shard), batch);
    if (status.ok()) status = delete_prefix(states_begin(shard), batch);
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
    opening_.database.reset();
    if (may_write) {
      unreadable_.clear();
      auto begun = open_database(options_, is_damaged_.exchange(false));
      refused_ = begun ? std::move(begun.value().refused) : begun.error().message;
      if (begun) opening_ = std::move(begun.value().opening);
      if (begun) return find_losses();
    }
    opening_ = open_to_read(options_);
    find_losses();
  }

  // A reopened database lacks the old one's memtables, or may be a new one. A checkpoint would make such a
  // loss permanent. The marks cannot reveal it, since two writes may have the same. Requires: both mutexes.
  void find_losses() {
    for (auto& [shard, known] : known_) {
      if (known.condition != Condition::as_stored) continue;
      std::string mark;
      const bool is_found =
          opening_.database != nullptr && opening_.database->Get({}, mark_key(shard), &mark).ok();
      if (known.is_changed || !is_found) known = {known.starts ? Condition::lost : Condition::hidden};
    }
  }

  Error cannot_write() const {
    const std::string why = opening_.is_writable ? opening_.disk->why() : refused_;
    return error(ErrorCode::failed, "the state store in {} cannot be written: {}", options_.directory, why);
  }

  // The data may have been found inconsistent, so it should not return after a kill.
  void note_drop(LogShard shard, Known known) {
    const std::lock_guard lock(known_mutex_);
    if (std::exchange(known_[shard], known).starts) flushes_.request();
  }
  Condition condition_of(LogShard shard) const {
    const std::lock_guard lock(known_mutex_);
    const auto found = known_.find(shard);
    return found == known_.end() ? Condition::as_stored : found->second.condition;
  }
  // Returns false if whatever the disk has of the shard must be ignored. Requires: `mutex_` is held.
  Result<bool> check(LogShard shard) const {
    const Condition condition = condition_of(shard);
    if (condition == Condition::lost)
      return error(ErrorCode::refused, "the state store lost {} when it was reopened", name_of(shard));
    return condition == Condition::as_stored && opening_.database != nullptr;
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
  std::atomic<bool> is_damaged_{false};  // some file will never be readable
  std::string refused_;                  // why the store is read-only
  mutable std::mutex known_mutex_;       // guards the members below
  std::map<LogShard, Known> known_;
  std::map<LogShard, bool> unreadable_;  // a read of these has failed; true if they were dropped since
  std::vector<Walk*> walks_;
  FlushPacer flushes_{options_.flush_interval, [this] {
                        const std::shared_lock lock(mutex_);
                        return !opening_.takes_writes() || opening_.flush(FlushWait::none).ok();
                      }};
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
  SHOAL_TRY(begun, open_database(options));
  const Found found = begun.found;
  std::vector<LogShard> shards = begun.opening.shards();
  return OpenedStore{std::make_unique<RocksStateStore>(options, std::move(begun)), found.beginning,
                     found.why.empty()
                         ? ""
                         : fmt::format("creating a new state store in {}: {}", options.directory, found.why),
                     std::move(shards)};
}

}  // namespace shoal::journal
