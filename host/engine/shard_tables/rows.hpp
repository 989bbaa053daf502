#pragma once
// Rows is an ordered map from an entity's id and a key to bytes, for all entities of a shard, whether or not
// they are in memory. A shard has one for its entities' rows, and one inside Reminders. The class does no
// I/O: the content follows the shard's log. rows.md has the design.
//
// An instance is owned by the shard's journal and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/base/btree.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"
#include "host/engine/shard_tables/row_budget.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// The header of a row. The id, the key and the value follow it in the same allocation. A row keeps its
// address until it is erased, or gets a value of another size.
struct Row {
  std::string_view entity() const { return {text(), entity_size}; }
  std::string_view key() const { return {text() + entity_size, key_size}; }
  std::string_view value() const { return {text() + entity_size + key_size, value_size}; }
  char* value_data() { return reinterpret_cast<char*>(this + 1) + entity_size + key_size; }
  const char* text() const { return reinterpret_cast<const char*>(this + 1); }

  std::uint16_t entity_size = 0;
  std::uint16_t key_size = 0;
  std::uint32_t value_size = 0;
  std::uint32_t mark = 0;  // free for the use of whoever has put the row
};

// The memory that a row takes besides its id, key and value: the header, the allocator's overhead, and its
// item in the tree.
inline constexpr std::size_t row_bytes_beside = 56;

class Rows {
 public:
  struct Options {
    RowBudget* budget = nullptr;  // may be null; must outlive the Rows
    std::size_t bytes_beside = row_bytes_beside;
    std::function<void(Row&)> on_free{};  // called before a row is freed; may be empty
  };

  Rows() = default;
  explicit Rows(Options options) : options_(std::move(options)) {}
  ~Rows() { clear(); }
  Rows(const Rows&) = delete;
  Rows& operator=(const Rows&) = delete;

  // These two functions return null if the entity has no such row.
  Row* find(std::string_view entity, std::string_view key) const;
  const Row* seek(std::string_view entity, std::string_view key, shoal_seek seek) const;
  bool has(std::string_view entity) const { return seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER) != nullptr; }
  // Calls `visit(hash, id)` for each entity that has rows, in hash order from `hash_min`, until it returns
  // false.
  using VisitEntity = std::function<bool(std::uint64_t, std::string_view)>;
  void for_each_entity(std::uint64_t hash_min, const VisitEntity& visit) const;

  // Inserts or replaces a row. The arguments may point into it. Requires: the id and the key have less than
  // 64 KiB each.
  Row& put(std::string_view entity, std::string_view key, std::string_view value);
  void erase(std::string_view entity, std::string_view key);
  // Erases all rows of the entity at once. If they are many, `free_erased` has to free their memory.
  void erase(std::string_view entity);
  bool has_erased() const { return tree_.has_garbage(); }
  // Frees about `count` rows.
  void free_erased(std::size_t count);
  // Erases all rows, and frees some of them. Returns true when all are freed.
  bool drop_some();
  void clear();

  // The number of rows and their memory. Both include erased rows that are not freed yet.
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return bytes_; }
  // The rows whose keys have one prefix before their first NUL. The count is like `size`, and may be 0.
  struct Collection {
    std::string name;
    std::size_t count = 0;
  };
  // Lists the first 254 collections that have had rows.
  const std::vector<Collection>& collections() const { return collections_; }
  bool is_over_budget() const {
    return options_.budget != nullptr &&
           (is_timed_ ? options_.budget->blocks_timed() : options_.budget->blocks_untimed());
  }
  // Tells the budget that the rows belong to a timed type. Requires: there are no rows yet.
  void count_as_timed() { is_timed_ = true; }

  // Starts a walk: an iteration in steps, which tolerates changes between the steps. Each row that exists
  // throughout the walk is visited once.
  void begin_walk();
  bool is_walking() const { return is_walking_; }
  // Visits the next rows: at least one, and at most `bytes` if there are several. The walk ends when the last
  // row has been visited. Requires: is_walking().
  void walk(std::size_t bytes, const std::function<void(const Row&)>& visit);
  void begin_checkpoint(const CheckpointWriter&) { begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);

 private:
  // Rows are ordered by the hash of the id, the id, and the key. An item has enough of these that a search
  // rarely reads a row other than the one that it finds.
  struct Item {
    std::uint64_t hash;
    std::uint64_t abbreviation;  // see `abbreviate`
    Row* row;
  };
  struct Place;

  std::uint64_t abbreviate(std::string_view key) const;
  void add_collection(std::string_view key);
  Collection* collection_of(std::uint64_t abbreviation, const Row& row);
  bool collides(const Place& place) const;
  std::size_t bytes_of(const Row& row) const;
  Row* make(const Place& place, std::string_view value);
  void free(Row* row);
  void report_bytes();

  Options options_;
  BTree<Item> tree_;
  std::vector<Collection> collections_;
  bool has_collision_ = false;         // whether two ids have had the same hash
  mutable Row* last_found_ = nullptr;  // saves an update its second search
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  std::size_t reported_bytes_ = 0;  // the part of `bytes_` that the budget knows of
  bool is_timed_ = false;
  bool is_walking_ = false;
  std::optional<std::pair<std::string, std::string>> walked_to_;  // the id and key that were visited last
};

}  // namespace shoal::engine
