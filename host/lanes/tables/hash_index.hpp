#pragma once
// HashIndex is a hash table from 64-bit hashes to 32-bit values, which locate the keys elsewhere. Several
// values may have the same hash, so the caller compares the keys.
//
// The table grows by extendible hashing (Fagin et al., "Extendible Hashing", 1979). The top bits of a hash
// select a segment, which uses linear probing over 8-byte cells. A full segment is split in two, so an insert
// moves at most `segment_cells` cells, however large the table is. A small table is a single segment that
// doubles. A value takes 10 to 23 bytes.
//
// The class is not thread safe.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace shoal::lanes {

class HashIndex {
 public:
  static constexpr std::uint32_t no_value = UINT32_MAX;
  static constexpr std::uint32_t segment_cells = 16 * 1024;

  HashIndex();
  HashIndex(HashIndex&&) = default;
  HashIndex& operator=(HashIndex&&) = default;

  // Returns the first value that may belong to `hash` and for which `accepts(value)` is true, or no_value.
  template <class Accepts>
  [[gnu::always_inline]] std::uint32_t find(std::uint64_t hash, Accepts&& accepts) const {
    const std::uint32_t tag = tag_of(hash);
    const Route& route = route_of(tag);
    for (std::uint32_t position = tag & route.mask;; position = (position + 1) & route.mask) {
      const Cell& cell = route.cells[position];
      if (cell.value == no_value || (cell.tag == tag && accepts(cell.value))) return cell.value;
    }
  }
  // Prefetches the cell at which `find` starts.
  void prefetch(std::uint64_t hash) const {
    const Route& route = route_of(tag_of(hash));
    __builtin_prefetch(route.cells + (tag_of(hash) & route.mask));
  }

  // Requires: `value` is not no_value, and is not in the table.
  void insert(std::uint64_t hash, std::uint32_t value);
  // Returns a reference through which `value` can be replaced. Requires: it was inserted with `hash`.
  std::uint32_t& at(std::uint64_t hash, std::uint32_t value);
  // Requires: `value` was inserted with `hash`.
  void erase(std::uint64_t hash, std::uint32_t value);

  // The memory of the cells.
  std::size_t bytes() const { return cell_count_ * sizeof(Cell); }
  // Frees a few segments, and returns true when the table has its initial size. Until then, `find` and
  // `prefetch` may be called. Requires: the table is empty and stays empty.
  bool drop_some();

 private:
  struct Cell {
    std::uint32_t tag = 0;
    std::uint32_t value = no_value;
  };
  struct Segment {
    std::vector<Cell> cells;  // the size is a power of two
    std::uint32_t size = 0;
    std::uint32_t depth = 0;  // all tags in the segment agree in this many top bits
  };
  // What a look-up needs of a segment.
  struct Route {
    Cell* cells = nullptr;
    std::uint32_t mask = 0;
    std::uint32_t segment = 0;
  };

  // A cell stores the upper half of the hash, which determines both its segment and its position. Cells can
  // therefore be moved without reading their keys.
  static std::uint32_t tag_of(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> 32); }
  static void put(Segment& segment, const Cell& cell);
  static std::uint32_t position_of(const Route& route, std::uint32_t tag, std::uint32_t value);

  std::size_t directory_index(std::uint32_t tag) const { return std::uint64_t{tag} << depth_ >> 32; }
  const Route& route_of(std::uint32_t tag) const {
    return depth_ == 0 ? root_ : directory_[directory_index(tag)];
  }
  void grow(std::uint32_t tag);
  void double_directory();
  void publish(std::uint32_t segment, std::uint32_t tag);

  Route root_;  // replaces the directory while there is one segment, which saves an indirection
  std::uint32_t depth_ = 0;
  std::vector<Route> directory_;  // indexed by the top `depth_` bits of a tag
  std::vector<Segment> segments_;
  std::size_t cell_count_ = 0;
};

}  // namespace shoal::lanes
