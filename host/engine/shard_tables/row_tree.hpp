#pragma once
// RowTree holds the part of a Rows table that is in memory. Its items are rows and bounds, which it treats
// alike. They are ordered by the hash of the id, the id's length, the id, and the key. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/base/btree.hpp"
#include "host/engine/shard_tables/row.hpp"
#include "host/engine/shard_tables/row_budget.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

class RowTree {
 public:
  // `bytes` and `index`, which may be null, must outlive the tree. It must be empty when it is destroyed.
  RowTree(RowBytes& bytes, std::size_t bytes_beside, RowIndex* index)
      : bytes_(bytes), bytes_beside_(bytes_beside), index_(index) {}
  RowTree(const RowTree&) = delete;
  RowTree& operator=(const RowTree&) = delete;

  // These three functions return null if the entity has no such item.
  Row* find(std::string_view entity, std::string_view key) const;
  Row* seek(std::string_view entity, std::string_view key, shoal_seek seek) const;
  // The last item at or before the key.
  Row* floor(std::string_view entity, std::string_view key) const;
  // The first item whose id has at least this hash, and the first item of the next entity. Either may be
  // null.
  const Row* first_from(std::uint64_t hash) const;
  const Row* first_after(std::string_view entity) const;
  // Visits the items in the range (after, through], until `visit` returns false. Returns false if it has.
  // Without a position, that end of the range is open.
  bool scan(const std::optional<RowPosition>& after, const std::optional<RowPosition>& through,
            const std::function<bool(Row&)>& visit) const;

  // Inserts an item, or replaces its value and expiry, and keeps its flags. The arguments may point into it.
  // Requires: the id and the key have less than 64 KiB each.
  Row& put(const RowView& row);
  void erase(Row& row);
  // These two functions remove the entity's items, or all items, at once. The items become garbage.
  void cut(std::string_view entity);
  void cut_all();
  bool has_garbage() const { return tree_.has_garbage(); }
  // Frees about `count` items of the garbage, and shows each to `visit` first.
  void free_garbage(std::size_t count, const std::function<void(const Row&)>& visit);

  std::size_t bytes_of(const RowView& row) const {
    return bytes_beside_ + row.entity.size() + row.key.size() + row.value.size() +
           (row.expiry.is_set() ? sizeof row.expiry : 0);
  }
  // The mean size of an item's id, key and value.
  std::size_t mean_item_bytes() const {
    return item_count_ == 0 ? 0 : item_bytes_ / item_count_ - bytes_beside_;
  }

 private:
  // An item has enough of the sort key that a search rarely reads a row other than the one that it finds.
  struct Item {
    std::uint64_t hash;
    std::uint64_t abbreviation;  // see `abbreviate`
    Row* row;
  };
  struct Place;

  std::uint64_t abbreviate(std::string_view key) const;
  Row* found(const Place& place, const Item* item) const;
  bool collides(const Place& place) const;
  Row* make(const RowView& row);
  void free(Row* row);

  RowBytes& bytes_;
  std::size_t bytes_beside_;
  RowIndex* index_;
  BTree<Item> tree_;
  std::size_t item_count_ = 0;
  std::size_t item_bytes_ = 0;
  std::vector<std::string> collections_;  // those that have a number in abbreviations
  bool has_collision_ = false;            // whether two ids have had the same hash
  mutable Row* last_found_ = nullptr;     // saves an update its second search
};

}  // namespace shoal::engine
