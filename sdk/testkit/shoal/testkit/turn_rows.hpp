#pragma once
// TurnRows changes an entity's rows in place during one turn, as a host does, and can undo the changes. The
// rows that it finds are copies that the next change frees, so a sanitizer detects a stale view.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/abi/entity.h"
#include "shoal/detail/abi_bytes.hpp"

namespace shoal::testkit {

// An entity's encoded rows, by key.
using Rows = std::map<std::string, std::string, std::less<>>;
// The times, in Unix ms, of those of them that expire.
using Expiries = std::map<std::string, std::int64_t, std::less<>>;

class TurnRows {
 public:
  static constexpr std::size_t changed_bytes_max = 16 * 1024 * 1024;  // the default of journal.turn_size_max
  static constexpr std::size_t row_overhead_bytes = 20;
  static constexpr std::int64_t never = INT64_MAX;

  // Hides the rows that expire before `watermark_ms`. Requires: both maps outlive this object.
  TurnRows(Rows& rows, Expiries& expiries, std::string_view id, std::int64_t watermark_ms)
      : rows_(rows), expiries_(expiries), id_bytes_(id.size()), watermark_ms_(watermark_ms) {}

  shoal_status seek(std::string_view key, shoal_seek seek, shoal_row& row) {
    if (seek > SHOAL_SEEK_BEFORE) return SHOAL_STATUS_INVALID_ARGUMENT;
    auto found = seek == SHOAL_SEEK_EQUAL   ? rows_.find(key)
                 : seek == SHOAL_SEEK_AFTER ? rows_.upper_bound(key)
                                            : rows_.lower_bound(key);
    const auto step = [&] {
      if (seek != SHOAL_SEEK_BEFORE) return seek == SHOAL_SEEK_EQUAL ? rows_.end() : std::next(found);
      return found == rows_.begin() ? rows_.end() : std::prev(found);
    };
    if (seek == SHOAL_SEEK_BEFORE) found = step();
    while (found != rows_.end() && expiry_of(found->first) < watermark_ms_) found = step();
    if (found == rows_.end()) return SHOAL_STATUS_NOT_FOUND;
    row = {detail::to_abi(loans_.emplace_back(found->first)),
           detail::to_abi(loans_.emplace_back(found->second))};
    return SHOAL_STATUS_OK;
  }

  shoal_status put(std::string_view key, std::string_view value, std::int64_t expires_ms) {
    if (key.empty()) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (key.size() > SHOAL_ROW_KEY_BYTES_MAX) return SHOAL_STATUS_TOO_LARGE;
    return change(std::string(key), std::string(value), expires_ms);
  }

  shoal_status erase(std::string_view key) {
    return rows_.contains(key) && expiry_of(key) >= watermark_ms_
               ? change(std::string(key), std::nullopt, never)
               : shoal_status{SHOAL_STATUS_NOT_FOUND};
  }

  void undo() {
    for (auto& [key, change] : changes_) assign(key, std::move(change.earlier), change.earlier_expires_ms);
    changes_.clear();
  }

 private:
  struct Change {
    std::optional<std::string> earlier;
    std::int64_t earlier_expires_ms = never;
    std::size_t bytes = 0;  // in the log, which has only a row's last value
  };

  std::int64_t expiry_of(std::string_view key) const {
    const auto found = expiries_.find(key);
    return found == expiries_.end() ? never : found->second;
  }

  shoal_status change(const std::string& key, std::optional<std::string> value, std::int64_t expires_ms) {
    const auto [entry, is_first] = changes_.try_emplace(key);
    Change& change = entry->second;
    if (is_first && rows_.contains(key)) change.earlier = rows_[key];
    if (is_first) change.earlier_expires_ms = expiry_of(key);
    const std::size_t bytes = row_overhead_bytes + id_bytes_ + key.size() + (value ? value->size() : 0);
    if (changed_bytes_ - change.bytes + bytes > changed_bytes_max) return SHOAL_STATUS_TOO_LARGE;
    changed_bytes_ = changed_bytes_ - std::exchange(change.bytes, bytes) + bytes;
    assign(key, std::move(value), expires_ms);
    loans_.clear();
    return SHOAL_STATUS_OK;
  }

  void assign(const std::string& key, std::optional<std::string> value, std::int64_t expires_ms) {
    expiries_.erase(key);
    if (expires_ms != never) expiries_[key] = expires_ms;
    if (value) {
      rows_[key] = std::move(*value);
    } else {
      rows_.erase(key);
    }
  }

  Rows& rows_;
  Expiries& expiries_;
  std::size_t id_bytes_;
  std::int64_t watermark_ms_;
  std::map<std::string, Change> changes_;
  std::list<std::string> loans_;
  std::size_t changed_bytes_ = 0;
};

}  // namespace shoal::testkit
