#pragma once
// RowWriteBack writes the changes of a Rows table to the state store, and evicts rows from memory. It also
// knows which of the store's rows are obsolete. One write is in flight at a time:
//
//   collect ─► (the log commits the turns so far, and the store writes) ─► written
//
// Neither call may be made during a turn. An instance is owned by its table. rows.md has the design. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_tables/row_counts.hpp"
#include "host/engine/shard_tables/row_tree.hpp"
#include "host/engine/shard_tables/store_reader.hpp"

namespace shoal::engine {

class RowWriteBack {
 public:
  // These objects must outlive this one. `store` and `index` may be null.
  struct Needs {
    RowTable table;
    RowTree& tree;
    RowBytes& bytes;
    RowCounts& counts;
    StoreReader* store;
    RowIndex* index;
  };

  explicit RowWriteBack(const Needs& needs) : needs_(needs) {}

  // Takes over the rows that an earlier owner has stored. Requires: the table is empty.
  void resume(std::span<const journal::RowCount> counts);
  // Whether the store may have rows that the tree lacks.
  bool has_holes() const { return has_holes_; }
  // The rows that the store has after the last collected write.
  const RowCounts& stored() const { return stored_; }
  // Estimates the size of all rows in a checkpoint. Waits for the store if the table has holes.
  std::size_t estimate_bytes() const;
  // Whether the stored row with this key has been erased. `row` is the decoded key.
  bool is_obsolete(std::string_view stored_key, const RowView& row) const {
    return deleted_.contains(stored_key) || deleting_.contains(stored_key) || is_erasing(row.entity);
  }
  // Whether all of the entity's stored rows are obsolete.
  bool is_erasing(std::string_view entity) const { return erasures_.contains(entity); }
  bool has_erasures() const { return !erasures_.empty(); }

  // Called before a stored row gets another value, and before it is erased.
  void changing(const Row& row);
  void erasing(const Row& row);
  // Deletes a row that only the store has. Requires: the table has no index.
  void erase_stored(const RowView& row) { delete_later(stored_key(needs_.table, row.entity, row.key)); }
  // Called when an undo has put the row back. The log will not have its erasure, so neither may the store.
  void restored(Row& row);
  // Deletes all of the entity's stored rows, in steps.
  void erase(std::string_view entity) { erasures_.try_emplace(std::string(entity)); }

  // A flush writes all changes so far, and evicts nothing.
  void begin_flush();
  bool is_flushing() const { return flush_ != Flush::none; }
  // Whether `collect` has anything to do besides evicting.
  bool has_work() const { return !deleted_.empty() || has_erasures() || is_flushing(); }
  // Appends the next changes, and moves the clock hand over this fraction of the table's memory.
  void collect(double share, std::vector<journal::RowWrite>& to);
  // Called when the store has these changes. Evicts the rows that were not used meanwhile.
  void written();
  void clear();

 private:
  enum class Flush : std::uint8_t { none, erasures, rows, last_write };
  struct Erasure {
    std::optional<std::string> next{};  // the stored key at which the deletion continues
    bool is_complete = false;           // with the write in flight
    bool precedes_flush = false;
  };
  using Keys = std::set<std::string, std::less<>>;
  struct Write;

  void delete_later(std::string key);
  void collect_erasure(const std::string& entity, Erasure& erasure, Write& write);
  void collect_flush(Write& write);
  void collect_victims(double share, Write& write);
  void collect_row(Row& row, Write& write);
  void evict();
  void free(Keys& keys);

  Needs needs_;
  RowCounts stored_;
  bool has_holes_ = false;
  Keys deleted_;   // the keys that the next write deletes
  Keys deleting_;  // those of the write in flight
  std::map<std::string, Erasure, std::less<>> erasures_;
  Flush flush_ = Flush::none;
  std::optional<RowPosition> flushed_;  // the flush has passed the rows through this one
  std::optional<RowPosition> hand_;
  // The victims of the write in flight are in the range (victims_after_, victims_through_].
  std::optional<RowPosition> victims_after_;
  std::optional<RowPosition> victims_through_;
};

}  // namespace shoal::engine
