#pragma once
// RowAccess calls the host's row functions for one collection during one turn. It works on encoded keys, so
// it is compiled once rather than once per type. A row that it returns is valid until the next change.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/abi/entity.h"
#include "shoal/buffer.hpp"
#include "shoal/context.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/row_keys.hpp"
#include "shoal/detail/row_values.hpp"
#include "shoal/errors.hpp"

namespace shoal {

enum class ScanOrder { ascending, descending };

namespace detail {

class RowAccess {
 public:
  // With an `expiry`, which requires a timed turn, `put` writes rows that expire after that event time.
  RowAccess(const Context& ctx, std::string_view collection, std::optional<Timestamp> expiry = {})
      : turn_(ctx.turn_), collection_(collection), expiry_(expiry) {
    key_.append(collection);
    key_.append('\0');
  }

  // Selects the row that `find`, `put` and `erase` refer to. Call one of these at most once.
  template <class Key>
  RowAccess& at(const Key& key) {
    append_key(key, key_);
    return *this;
  }
  RowAccess& at_row(const RowView& row) {
    key_.append(row.parts);
    return *this;
  }

  std::optional<RowView> find(shoal_seek direction = SHOAL_SEEK_EQUAL) const {
    return seek(key_.view(), direction);
  }

  // The selected row, without its value.
  RowView selected() const { return view_of({to_abi(key_.view()), {}}); }

  void put(std::string_view value) const {
    const shoal_row row{to_abi(key_.view()), to_abi(value)};
    const shoal_status status =
        expiry_ ? turn_.effects->row_put_expiring(&turn_, &row, expiry_->time_since_epoch().count())
                : turn_.effects->row_put(&turn_, &row);
    if (status != SHOAL_STATUS_OK) fail(status, "write " + selected().label());
  }

  bool erase() const {
    const shoal_status status = turn_.effects->row_erase(&turn_, to_abi(key_.view()));
    if (status != SHOAL_STATUS_OK && status != SHOAL_STATUS_NOT_FOUND)
      fail(status, "erase " + selected().label());
    return status == SHOAL_STATUS_OK;
  }

  std::optional<RowView> first() const { return seek(prefix(), SHOAL_SEEK_AT_OR_AFTER); }
  std::optional<RowView> last() const {
    Buffer end;
    append_key_successor(prefix(), end);
    return seek(end.view(), SHOAL_SEEK_BEFORE);
  }

  // Requires: `row` is a valid result of a seek, so its whole key is in memory.
  std::optional<RowView> after(const RowView& row) const {
    const std::size_t skipped = collection_.size() + 1;
    return seek({row.parts.data() - skipped, skipped + row.parts.size()}, SHOAL_SEEK_AFTER);
  }

  // Ignores the rows of other collections.
  std::optional<RowView> seek(std::string_view key, shoal_seek seek) const {
    shoal_row row{};
    const shoal_status status = turn_.effects->row_seek(&turn_, to_abi(key), seek, &row);
    if (status == SHOAL_STATUS_NOT_FOUND) return std::nullopt;
    if (status != SHOAL_STATUS_OK) fail(status, "read '" + std::string(collection_) + "'");
    if (!to_view(row.key).starts_with(prefix())) return std::nullopt;
    return view_of(row);
  }

  // The start of every key of the collection.
  std::string_view prefix() const { return key_.view().substr(0, collection_.size() + 1); }

 private:
  RowView view_of(const shoal_row& row) const {
    return {collection_, to_view(row.key).substr(collection_.size() + 1), to_view(row.value)};
  }

  [[noreturn, gnu::cold]] void fail(shoal_status status, const std::string& effect) const {
    throw EffectError(Status{status}, effect, advice(Status{status}));
  }

  std::string_view advice(Status status) const {
    switch (status) {
      case Status::invalid_argument:
        return expiry_ ? "the input is late: it is further behind the watermark than the time to live" : "";
      case Status::unsupported:
        if (shoal_row row{}; turn_.effects->row_seek(&turn_, to_abi(prefix()), SHOAL_SEEK_EQUAL, &row) ==
                             SHOAL_STATUS_NOT_FOUND)
          return "rows that expire need cluster version 4: run `shoal cluster raise-version 4`";
        return "the type has no rows: list the collection in the behaviour's SHOAL_FIELDS";
      case Status::wrong_phase:
        return "a constructor cannot use rows, and on_stop can only read them";
      case Status::too_large:
        return key_.size() > SHOAL_ROW_KEY_BYTES_MAX
                   ? "the key and the collection's name exceed 1,024 bytes: use a shorter key"
                   : "the turn's changes are too large: spread them over several turns";
      case Status::unavailable:
        return "the host has no memory left for rows: run `shoal why`";
      default:
        return {};
    }
  }

  const shoal_turn& turn_;
  std::string_view collection_;
  std::optional<Timestamp> expiry_;
  Buffer key_;
};

// Encoded parts of keys. An empty one does not restrict the range.
struct RowBounds {
  std::string_view prefix;
  std::string_view from;
  std::string_view after;
  std::string_view before;
};

// Iterates over a range of rows. Each step seeks from a copy of the previous key, so rows may change between
// steps.
class RowCursor {
 public:
  // Requires: `rows` outlives this object.
  RowCursor(const RowAccess& rows, const RowBounds& bounds, ScanOrder order) : rows_(rows), order_(order) {
    Buffer key;
    assign(lower_, bounds.prefix);
    append_key_successor(lower_.view(), upper_);
    if (bounds.from > parts_of(lower_)) assign(lower_, bounds.from);
    if (!bounds.after.empty()) {
      Buffer successor;
      append_key_successor(bounds.after, successor);
      if (successor.view() > parts_of(lower_)) assign(lower_, successor.view());
    }
    assign(key, bounds.before);
    if (!bounds.before.empty() && key.view() < upper_.view()) assign(upper_, bounds.before);
  }

  std::optional<RowView> next() {
    const bool ascends = order_ == ScanOrder::ascending;
    Buffer& position = ascends ? lower_ : upper_;
    const std::optional<RowView> row =
        rows_.seek(position.view(), ascends ? forward_ : shoal_seek{SHOAL_SEEK_BEFORE});
    if (!row) return std::nullopt;
    assign(position, row->parts);
    forward_ = SHOAL_SEEK_AFTER;
    const bool is_inside = ascends ? position.view() < upper_.view() : position.view() >= lower_.view();
    return is_inside ? row : std::nullopt;
  }

 private:
  void assign(Buffer& key, std::string_view parts) const {
    key.clear();
    key.append(rows_.prefix());
    key.append(parts);
  }
  std::string_view parts_of(const Buffer& key) const { return key.view().substr(rows_.prefix().size()); }

  const RowAccess& rows_;
  ScanOrder order_;
  shoal_seek forward_ = SHOAL_SEEK_AT_OR_AFTER;
  Buffer lower_;  // inclusive
  Buffer upper_;  // exclusive
};

}  // namespace detail
}  // namespace shoal
