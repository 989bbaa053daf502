#pragma once
// A Row is an entry of a Rows table in memory. rows.md explains bounds and holes.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace shoal::engine {

// When a row expires, or how far a shard has come. A reset of the pipeline takes event time back, so times
// are ordered by the number of resets before them. The default is that of a permanent row.
struct RowExpiry {
  bool is_set() const { return resets != UINT32_MAX; }
  friend auto operator<=>(const RowExpiry&, const RowExpiry&) = default;

  std::uint32_t resets = UINT32_MAX;
  std::int64_t time_ms = INT64_MAX;
};

struct RowView {
  std::string_view entity;
  std::string_view key;
  std::string_view value{};
  RowExpiry expiry{};
};

// A place in the order of a table's rows, which need not exist any more.
struct RowPosition {
  std::string entity;
  std::string key;
};

// The header of a row. The id, the key, the value and any expiry follow it in the same allocation. A row
// keeps its address until it is erased, evicted, or changes its size.
struct Row {
  // Each pass of the eviction's clock hand raises the age, and each use resets it.
  enum class Age : std::uint8_t { used, idle, leaving };
  struct Flags {
    Age age = Age::used;
    bool is_bound : 1 = false;   // there is no such row; the item only delimits a hole
    bool has_hole : 1 = false;   // the store may have rows between this item and the entity's next one
    bool is_stored : 1 = false;  // the store has this key, or will have it after the write in flight
    bool is_dirty : 1 = false;   // it has changed since it was read from the store or written to it
  };

  std::string_view entity() const { return {text(), entity_size}; }
  std::string_view key() const { return {text() + entity_size, key_size}; }
  std::string_view value() const { return {text() + entity_size + key_size, value_size}; }
  RowExpiry expiry() const {
    RowExpiry read;
    if (expires) std::memcpy(&read, value().data() + value_size, sizeof read);
    return read;
  }
  RowView view() const { return {entity(), key(), value(), expiry()}; }
  char* value_data() { return reinterpret_cast<char*>(this + 1) + entity_size + key_size; }
  const char* text() const { return reinterpret_cast<const char*>(this + 1); }

  std::uint16_t entity_size = 0;
  std::uint16_t key_size = 0;
  std::uint32_t value_size = 0;
  std::uint32_t mark = 0;  // free for the use of whoever has put the row
  Flags flags{};
  bool expires = false;
};

// The memory that a row takes besides its id, key and value: the header, the allocator's overhead, and its
// item in the tree.
inline constexpr std::size_t row_bytes_beside = 60;

// An index of a table's rows. In memory, its owner maintains it. In the state store, each row has an entry
// without a value, which the table writes and deletes along with the row. Bounds are never passed.
class RowIndex {
 public:
  virtual std::string stored_key_of(const RowView& row) const = 0;
  // Called when the row has been read from the store, before it is evicted, and before it is freed for any
  // reason.
  virtual void loaded(Row& row) = 0;
  virtual void evicting(const Row& row) = 0;
  virtual void freeing(Row& row) = 0;

 protected:
  ~RowIndex() = default;
};

}  // namespace shoal::engine
