#pragma once
// RowCounts counts the rows of a table, in all and for each collection. A row's collection is the part of its
// key before the first NUL. [lane]

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_tables/row_keys.hpp"
#include "journal/store_mark.hpp"

namespace shoal::engine {

inline constexpr std::size_t listed_collections_max = 254;

class RowCounts {
 public:
  struct Collection {
    std::string name;
    std::size_t count = 0;
  };

  std::size_t total() const { return total_; }
  // How many rows have ever been removed.
  std::size_t removed() const { return removed_; }
  // Lists the first 254 collections that have had rows.
  const std::vector<Collection>& collections() const { return collections_; }

  void add(std::string_view key) {
    ++total_;
    const std::size_t end = key.find('\0');
    if (end == std::string_view::npos) return;
    if (Collection* listed = find(key.substr(0, end))) {
      ++listed->count;
    } else if (collections_.size() < listed_collections_max) {
      collections_.push_back({std::string(key.substr(0, end)), 1});
    }
  }
  void remove(std::string_view key) {
    --total_;
    ++removed_;
    const std::size_t end = key.find('\0');
    Collection* listed = end == std::string_view::npos ? nullptr : find(key.substr(0, end));
    if (listed != nullptr && listed->count > 0) --listed->count;
  }

  void save(RowTable table, std::vector<journal::RowCount>& to) const {
    if (total_ > 0) to.push_back({static_cast<char>(table), std::nullopt, total_});
    for (const auto& [name, count] : collections_) {
      if (count > 0) to.push_back({static_cast<char>(table), name, count});
    }
  }
  // Requires: nothing has been counted.
  void load(RowTable table, std::span<const journal::RowCount> saved) {
    for (const journal::RowCount& rows : saved) {
      if (rows.table != static_cast<char>(table)) continue;
      if (rows.collection) collections_.push_back({*rows.collection, rows.count});
      if (!rows.collection) total_ = rows.count;
    }
  }

 private:
  Collection* find(std::string_view name) {
    const auto listed = std::ranges::find(collections_, name, &Collection::name);
    return listed == collections_.end() ? nullptr : &*listed;
  }

  std::size_t total_ = 0;
  std::size_t removed_ = 0;
  std::vector<Collection> collections_;
};

}  // namespace shoal::engine
