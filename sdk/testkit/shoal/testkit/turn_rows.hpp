#pragma once
// TurnRows changes an entity's rows in place during one turn, as a host does, and can undo the changes. The
// rows that it finds are copies that the next change frees, so a sanitizer detects a stale view.

#include <cstddef>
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

class TurnRows {
 public:
  static constexpr std::size_t changed_bytes_max = 16 * 1024 * 1024;  // the default of journal.turn_size_max
  static constexpr std::size_t row_overhead_bytes = 20;

  // Requires: `rows` outlives this object.
  TurnRows(Rows& rows, std::string_view id) : rows_(rows), id_bytes_(id.size()) {}

  shoal_status seek(std::string_view key, shoal_seek seek, shoal_row& row) {
    if (seek > SHOAL_SEEK_BEFORE) return SHOAL_STATUS_INVALID_ARGUMENT;
    auto found = seek == SHOAL_SEEK_EQUAL   ? rows_.find(key)
                 : seek == SHOAL_SEEK_AFTER ? rows_.upper_bound(key)
                                            : rows_.lower_bound(key);
    if (seek == SHOAL_SEEK_BEFORE) found = found == rows_.begin() ? rows_.end() : std::prev(found);
    if (found == rows_.end()) return SHOAL_STATUS_NOT_FOUND;
    row = {detail::to_abi(loans_.emplace_back(found->first)),
           detail::to_abi(loans_.emplace_back(found->second))};
    return SHOAL_STATUS_OK;
  }

  shoal_status put(std::string_view key, std::string_view value) {
    if (key.empty()) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (key.size() > SHOAL_ROW_KEY_BYTES_MAX) return SHOAL_STATUS_TOO_LARGE;
    return change(std::string(key), std::string(value));
  }

  shoal_status erase(std::string_view key) {
    return rows_.contains(key) ? change(std::string(key), std::nullopt)
                               : shoal_status{SHOAL_STATUS_NOT_FOUND};
  }

  void undo() {
    for (auto& [key, change] : changes_) assign(key, std::move(change.earlier));
    changes_.clear();
  }

 private:
  struct Change {
    std::optional<std::string> earlier;
    std::size_t bytes = 0;  // in the log, which has only a row's last value
  };

  shoal_status change(const std::string& key, std::optional<std::string> value) {
    const auto [entry, is_first] = changes_.try_emplace(key);
    Change& change = entry->second;
    if (is_first && rows_.contains(key)) change.earlier = rows_[key];
    const std::size_t bytes = row_overhead_bytes + id_bytes_ + key.size() + (value ? value->size() : 0);
    if (changed_bytes_ - change.bytes + bytes > changed_bytes_max) return SHOAL_STATUS_TOO_LARGE;
    changed_bytes_ = changed_bytes_ - std::exchange(change.bytes, bytes) + bytes;
    assign(key, std::move(value));
    loans_.clear();
    return SHOAL_STATUS_OK;
  }

  void assign(const std::string& key, std::optional<std::string> value) {
    if (value) {
      rows_[key] = std::move(*value);
    } else {
      rows_.erase(key);
    }
  }

  Rows& rows_;
  std::size_t id_bytes_;
  std::map<std::string, Change> changes_;
  std::list<std::string> loans_;
  std::size_t changed_bytes_ = 0;
};

}  // namespace shoal::testkit
