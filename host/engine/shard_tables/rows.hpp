#pragma once
// Rows is an ordered map from an entity's id and a key to bytes, for all entities of a shard, whether or not
// they are in memory. A shard has one for its entities' rows, and one inside Reminders. The content follows
// the shard's log. rows.md has the design.
//
// Memory is a cache of the state store, so any function may wait for a read once rows have been evicted. If
// that read fails, rows seem to be missing, and the StoreReader has failed. Only RowWriteBack evicts rows.
//
// A row has expired when its expiry is below the table's horizon. Lookups and walks skip it, and it is
// dropped when a lookup or the sweep comes across it. The log has no record of that.
//
// An instance is owned by the shard's journal and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/shard_tables/checkpoint_writer.hpp"
#include "host/engine/shard_tables/row_write_back.hpp"

namespace shoal::engine {

// The change that puts the row, in a log record.
inline journal::Reminder logged_row(const RowView& row) {
  const bool expires = row.expiry.is_set();
  return {row.entity, row.key, expires ? journal::row_put_expiring - row.expiry.time_ms : journal::row_put,
          row.value};
}

class Rows {
 public:
  // The pointers may be null. What they point to must outlive the Rows.
  struct Options {
    RowBudget* budget = nullptr;
    StoreReader* store = nullptr;
    RowTable table = RowTable::rows;
    std::size_t bytes_beside = row_bytes_beside;
    RowIndex* index = nullptr;
  };

  Rows() : Rows(Options{}) {}
  explicit Rows(const Options& options) : options_(options) {}
  ~Rows() { clear(); }
  Rows(const Rows&) = delete;
  Rows& operator=(const Rows&) = delete;

  // These two functions return null if the entity has no such row. `seek` also skips the rows that expire
  // before `time_ms`, but keeps them.
  Row* find(std::string_view entity, std::string_view key);
  const Row* seek(std::string_view entity, std::string_view key, shoal_seek seek,
                  std::int64_t time_ms = journal::no_watermark);
  bool has(std::string_view entity) { return seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER) != nullptr; }
  // Calls `visit(hash, id)` for each entity that has rows, in hash order from `hash_min`, until it returns
  // false. The id is valid during that call. The rows may all have expired.
  using VisitEntity = std::function<bool(std::uint64_t, std::string_view)>;
  void for_each_entity(std::uint64_t hash_min, const VisitEntity& visit);
  bool is_durable() const { return options_.store != nullptr; }
  bool has_failed() const { return options_.store != nullptr && options_.store->has_failed(); }

  // Inserts or replaces a row. The arguments may point into it. Requires: the id and the key have less than
  // 64 KiB each.
  Row& put(std::string_view entity, std::string_view key, std::string_view value, RowExpiry expiry = {});
  void erase(std::string_view entity, std::string_view key);
  // Like `put`, for the undoing of a turn.
  void restore(const RowView& row) { write_back_.restored(put(row.entity, row.key, row.value, row.expiry)); }
  // Erases all rows of the entity at once. If they are many, `free_erased` has to free their memory.
  void erase(std::string_view entity);
  bool has_erased() const { return tree_.has_garbage(); }
  // Frees about `count` rows.
  void free_erased(std::size_t count);
  // Forgets all rows, and frees some of them. Returns true when all are freed.
  bool drop_some();
  void clear();

  // Takes over the rows that an earlier owner has stored. Requires: the table is empty.
  void resume(std::span<const journal::RowCount> counts);

  // --- Expiry. The horizon must not change during a turn, nor may the sweep run.
  void set_horizon(RowExpiry horizon) { horizon_ = horizon; }
  RowExpiry expiry_at(std::int64_t time_ms) const { return {horizon_.resets, time_ms}; }
  bool has_passed(RowExpiry expiry) const { return expiry < horizon_; }
  // False only if all rows are permanent.
  bool may_expire() const { return earliest_.is_set() || sweep_.has_value(); }
  // Drops expired rows. It visits as many rows as recent changes have paid for, and `extra` more.
  void sweep(std::size_t extra = 0);
  // A bounded list of the entities that may have lost their last row. The sweep adds to it, and waits while
  // it is full, so the owner has to take it regularly.
  void note_emptied(std::string_view entity);
  std::vector<std::string> take_emptied() { return std::exchange(emptied_, {}); }
  // Whether `free_erased`, `sweep` or `take_emptied` has anything to do.
  bool has_work() const { return has_erased() || sweep_ || has_passed(earliest_) || !emptied_.empty(); }

  // The number of rows, in memory or not. It includes erased and expired rows that are not freed or deleted
  // yet.
  std::size_t size() const { return counts_.total(); }
  // The counts are like `size`, and may be 0.
  using Collection = RowCounts::Collection;
  const std::vector<Collection>& collections() const { return counts_.collections(); }
  // The memory that the table takes.
  std::size_t bytes() const { return bytes_.value(); }
  RowWriteBack& write_back() { return write_back_; }
  bool has_holes() const { return write_back_.has_holes(); }

  // Starts a walk: an iteration in steps, which tolerates changes between the steps. Each row that exists
  // throughout the walk is visited once, with the value that it has then.
  void begin_walk();
  bool is_walking() const { return walk_.has_value(); }
  // Visits the next rows: at most `bytes` if there are several. The views are valid until the next change or
  // step. The walk ends when the last row has been visited, unless the store has failed.
  // Requires: is_walking().
  void walk(std::size_t bytes, const std::function<void(const RowView&)>& visit);
  void begin_checkpoint(const CheckpointWriter& writer) {
    if (!writer.is_light) begin_walk();
  }
  bool write_checkpoint(const CheckpointWriter& writer);

 private:
  struct Walk {
    std::optional<RowPosition> last{};
    std::size_t visited = 0;
    std::size_t expected = 0;  // `size` plus RowCounts::removed, when the walk began
  };

  struct Sweep {
    std::optional<RowPosition> last{};
  };
  using Take = std::function<bool(const RowView&, bool)>;

  bool is_known(Row* before) const;
  // These two functions also find expired rows.
  Row* find_any(std::string_view entity, std::string_view key);
  const Row* seek_any(std::string_view entity, std::string_view key, shoal_seek seek);
  void erase(Row& row);
  void drop(const RowView& row);
  const Row* next(std::string_view entity, std::string_view key, shoal_seek seek);
  const Row* previous(std::string_view entity, std::string_view key);
  void read_after(std::string_view entity, std::string_view key, std::size_t count);
  void read_before(std::string_view entity, std::string_view key, std::size_t count);
  journal::ScannedRows read(std::string_view entity, const journal::RowScan& scan) const;
  Row* load(const journal::StoredRow& stored);
  Row& bound_at(std::string_view entity, std::string_view key);
  journal::ScannedRows read_table(const std::optional<RowPosition>& after, std::size_t count_max,
                                  std::size_t bytes_max) const;
  bool merge(const std::optional<RowPosition>& after, const journal::ScannedRows& stored,
             const Take& take) const;
  void end_walk();

  Options options_;
  RowBytes bytes_{options_.budget};
  RowCounts counts_;
  RowTree tree_{bytes_, options_.bytes_beside, options_.index};
  RowWriteBack write_back_{{options_.table, tree_, bytes_, counts_, options_.store, options_.index}};
  std::string sought_;  // the key of the last bound that a seek has passed
  std::optional<Walk> walk_;
  journal::ScannedRows walked_;  // the last step's rows from the store
  RowExpiry horizon_{0, journal::no_watermark};
  RowExpiry earliest_;  // no row expires earlier, except for those that the sweep has yet to visit
  std::optional<Sweep> sweep_;
  std::size_t sweep_credit_ = 0;  // the rows that the sweep may visit
  std::vector<std::string> emptied_;
};

}  // namespace shoal::engine
