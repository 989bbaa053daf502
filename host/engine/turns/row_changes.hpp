#pragma once
// RowChanges is the list of rows that the running turn has changed. The turn writes to the shard's rows in
// place, and this list has their earlier values, so that a turn that fails can be undone.
//
// It is a part of DurableTurn. Each turn with changes must end with `keep` or `undo`, before anything else
// uses the shard's rows.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/shard_tables/rows.hpp"

namespace shoal::engine {

inline constexpr cluster::Version expiring_rows_version = 4;

// An upper bound on the overhead of a row or a reminder in a log record.
inline constexpr std::size_t logged_row_bytes_beside = 20;

class RowChanges {
 public:
  struct Change {
    std::string_view key;
    std::optional<std::string_view> value;  // nullopt if the row is erased
    RowExpiry expiry{};
  };

  // `rows` must outlive the turn. `bytes_max` limits `bytes()`. Requires: there are no changes.
  void begin(Rows& rows, std::size_t bytes_max);
  // Null before the first `begin`.
  Rows* rows() const { return rows_; }

  // Both functions return TOO_LARGE at the turn's limit, and `erase` returns NOT_FOUND if there is no such
  // row. `entity` is the same throughout a turn.
  shoal_status put(std::string_view entity, std::string_view key, std::string_view value,
                   RowExpiry expiry = {});
  shoal_status erase(std::string_view entity, std::string_view key);

  // A key occurs twice only if its row was erased in between. The views are valid until the next change.
  std::size_t size() const { return entries_.size(); }
  Change operator[](std::size_t index) const;
  // The value before the change, or nullopt if there was no such row.
  std::optional<std::string_view> earlier(std::size_t index) const {
    const Entry& entry = entries_[index];
    if (!entry.earlier_size) return std::nullopt;
    return std::string_view(text_).substr(entry.at + entry.key_size, *entry.earlier_size);
  }
  // Whether a row has been put with an expiry, or had one.
  bool has_expiring() const { return has_expiring_; }
  // An upper bound on the size of the changes in a log record.
  std::size_t bytes() const { return bytes_; }
  // The size of the inserted rows, minus that of the erased ones. Rows that are replaced or expire do not
  // count.
  std::int64_t added_bytes() const {
    std::int64_t bytes = 0;
    for (const Entry& entry : entries_) {
      if (entry.row != nullptr && !entry.row->expires && !entry.earlier_size)
        bytes += static_cast<std::int64_t>(entry.key_size + entry.row->value_size);
      if (entry.row == nullptr && entry.earlier_size && !entry.earlier_expiry.is_set())
        bytes -= static_cast<std::int64_t>(entry.key_size + *entry.earlier_size);
    }
    return bytes;
  }

  void keep() {
    if (!entries_.empty()) forget();
  }
  void undo() {
    if (!entries_.empty()) restore();
  }

 private:
  // The key, followed by the earlier value, is in `text_`.
  struct Entry {
    std::size_t at;
    std::size_t key_size;
    std::optional<std::size_t> earlier_size;  // nullopt if there was no such row
    const Row* row;                           // null if it is erased
    RowExpiry earlier_expiry{};
  };

  std::optional<std::size_t> prepare(std::string_view entity, std::string_view key, const Row* old,
                                     std::size_t value_size);
  void forget();
  void restore();

  Rows* rows_ = nullptr;
  std::size_t bytes_max_ = 0;
  std::size_t bytes_ = 0;
  bool has_expiring_ = false;
  std::string entity_;
  std::vector<Entry> entries_;
  std::string text_;
};

}  // namespace shoal::engine
