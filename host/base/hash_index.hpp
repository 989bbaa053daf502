#pragma once
// HashIndex is a hash table from 64-bit hashes to unsigned integers or pointers, which locate the keys
// elsewhere. Several values may have the same hash, so the caller compares the keys.
//
// The table grows by extendible hashing (Fagin et al., "Extendible Hashing", 1979). The top bits of a hash
// select a segment, which uses linear probing over its cells. A full segment is split in two, so an insert
// moves at most `segment_cells` cells, however large the table is. A small table is a single segment that
// doubles. A 32-bit value takes 10 to 23 bytes.
//
// The class is not thread safe.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace shoal::engine {

// A half-open range of tags. A tag is the upper half of a hash, so `end` is at most 2^32.
struct TagRange {
  std::uint64_t first = 0;
  std::uint64_t end = 0;
};

template <class Value>
class HashIndex {
 public:
  static constexpr Value no_value = std::numeric_limits<Value>::max();  // zero for a pointer or a struct
  static constexpr std::uint32_t segment_cells = 16 * 1024;

  HashIndex();
  HashIndex(HashIndex&&) noexcept = default;
  HashIndex& operator=(HashIndex&&) noexcept = default;

  // Returns the first value that may belong to `hash` and for which `accepts(value)` is true, or no_value.
  template <class Accepts>
  [[gnu::always_inline]] Value find(std::uint64_t hash, Accepts&& accepts) const {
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

  // Calls `visit(tag, value)` for the values in the range, in no particular order. It reads all cells of the
  // segments that overlap the range. `visit` must not change the table.
  template <class Visit>
  void for_each(TagRange range, Visit&& visit) const {
    for (std::uint64_t tag = range.first; tag < range.end;) {
      const Segment& segment = segments_[route_of(static_cast<std::uint32_t>(tag)).segment];
      for (const Cell& cell : segment.cells) {
        if (cell.tag - range.first < range.end - range.first && cell.value != no_value)
          visit(cell.tag, cell.value);
      }
      tag = (tag | std::uint64_t{UINT32_MAX} >> segment.depth) + 1;
    }
  }

  // Requires: `value` is not no_value, and has not been inserted with `hash`.
  void insert(std::uint64_t hash, Value value);
  // Returns a reference through which `value` can be replaced. Requires: it was inserted with `hash`.
  Value& at(std::uint64_t hash, Value value);
  // Requires: `value` was inserted with `hash`.
  void erase(std::uint64_t hash, Value value);
  // Halves the segment of `hash` if it is less than an eighth full. Call it after each `erase` if the table
  // should release memory. Otherwise it keeps its cells, and refills without allocating.
  void shrink(std::uint64_t hash);

  std::size_t size() const { return size_; }
  // The memory of the cells.
  std::size_t bytes() const { return cell_count_ * sizeof(Cell); }
  // Frees a few segments, and returns true when the table has its initial size. Until then, `find` and
  // `prefetch` may be called. Requires: the table is empty and stays empty.
  bool drop_some();

 private:
  static constexpr std::size_t cells_min = 16;
  // Uniform hashes need about two routes per segment. Ids that were chosen to collide could otherwise double
  // the directory with each split.
  static constexpr std::size_t routes_per_segment_max = 8;
  static constexpr std::size_t segments_dropped_at_once = 8;

  struct Cell {
    std::uint32_t tag = 0;
    Value value = no_value;
    bool operator==(const Cell&) const = default;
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
  // The maximum load factor is between 0.70 and 0.81. It differs among the segments, which fill at the same
  // rate, and would otherwise all be split at about the same time.
  static std::size_t size_max_of(std::uint32_t segment, std::size_t cells) {
    return cells * (52 - segment % 8) / 64;
  }
  static void put(Segment& segment, const Cell& cell);
  static std::uint32_t position_of(const Route& route, std::uint32_t tag, Value value);

  std::size_t directory_index(std::uint32_t tag) const { return std::uint64_t{tag} << depth_ >> 32; }
  const Route& route_of(std::uint32_t tag) const {
    return depth_ == 0 ? root_ : directory_[directory_index(tag)];
  }
  void resize(std::uint32_t tag, std::size_t count);
  void grow(std::uint32_t tag);
  void double_directory();
  void publish(std::uint32_t segment, std::uint32_t tag);

  Route root_;  // replaces the directory while there is one segment, which saves an indirection
  std::uint32_t depth_ = 0;
  std::vector<Route> directory_;  // indexed by the top `depth_` bits of a tag
  std::vector<Segment> segments_;
  std::size_t cell_count_ = 0;
  std::size_t size_ = 0;
};

template <class Value>
HashIndex<Value>::HashIndex() : cell_count_(cells_min) {
  segments_.push_back({std::vector<Cell>(cells_min), 0, 0});
  publish(0, 0);
}

template <class Value>
void HashIndex<Value>::put(Segment& segment, const Cell& cell) {
  const std::size_t mask = segment.cells.size() - 1;
  std::size_t position = cell.tag & mask;
  while (segment.cells[position].value != no_value) position = (position + 1) & mask;
  segment.cells[position] = cell;
  ++segment.size;
}

template <class Value>
std::uint32_t HashIndex<Value>::position_of(const Route& route, std::uint32_t tag, Value value) {
  std::uint32_t position = tag & route.mask;
  while (route.cells[position] != Cell{tag, value}) position = (position + 1) & route.mask;
  return position;
}

template <class Value>
void HashIndex<Value>::insert(std::uint64_t hash, Value value) {
  const std::uint32_t tag = tag_of(hash);
  ++size_;
  for (;; grow(tag)) {
    const std::uint32_t number = route_of(tag).segment;
    Segment& segment = segments_[number];
    if (segment.size < size_max_of(number, segment.cells.size())) return put(segment, {tag, value});
  }
}

template <class Value>
Value& HashIndex<Value>::at(std::uint64_t hash, Value value) {
  const Route& route = route_of(tag_of(hash));
  return segments_[route.segment].cells[position_of(route, tag_of(hash), value)].value;
}

// Backward-shift deletion keeps every probe sequence unbroken without tombstones.
template <class Value>
void HashIndex<Value>::erase(std::uint64_t hash, Value value) {
  const Route route = route_of(tag_of(hash));
  std::uint32_t hole = position_of(route, tag_of(hash), value);
  for (std::uint32_t next = (hole + 1) & route.mask; route.cells[next].value != no_value;
       next = (next + 1) & route.mask) {
    if (((next - route.cells[next].tag) & route.mask) < ((next - hole) & route.mask)) continue;
    route.cells[hole] = route.cells[next];
    hole = next;
  }
  route.cells[hole] = {};
  --segments_[route.segment].size;
  --size_;
}

template <class Value>
void HashIndex<Value>::shrink(std::uint64_t hash) {
  const Segment& segment = segments_[route_of(tag_of(hash)).segment];
  const std::size_t count = segment.cells.size();
  if (count > cells_min && segment.size < count / 8) resize(tag_of(hash), count / 2);
}

// Moves the segment of `tag` into `count` new cells.
template <class Value>
[[gnu::noinline]] void HashIndex<Value>::resize(std::uint32_t tag, std::size_t count) {
  const std::uint32_t number = route_of(tag).segment;
  Segment& segment = segments_[number];
  const Segment old = std::exchange(segment, {std::vector<Cell>(count), 0, segment.depth});
  cell_count_ = cell_count_ - old.cells.size() + count;
  for (const Cell& cell : old.cells) {
    if (cell.value != no_value) put(segment, cell);
  }
  publish(number, tag);
}

// Doubles the cells for the segment of `tag`, by splitting the segment or by enlarging it.
template <class Value>
[[gnu::noinline]] void HashIndex<Value>::grow(std::uint32_t tag) {
  const std::uint32_t number = route_of(tag).segment;
  const std::size_t count = segments_[number].cells.size();
  const bool may_deepen =
      segments_[number].depth < depth_ || directory_.size() < routes_per_segment_max * segments_.size();
  if (count != segment_cells || !may_deepen) return resize(tag, 2 * count);
  const Segment old = std::move(segments_[number]);
  cell_count_ += count;
  if (old.depth == depth_) double_directory();
  const auto added = static_cast<std::uint32_t>(segments_.size());
  segments_[number] = {std::vector<Cell>(count), 0, old.depth + 1};
  segments_.push_back({std::vector<Cell>(count), 0, old.depth + 1});
  const std::uint32_t bit = 0x8000'0000U >> old.depth;
  for (const Cell& cell : old.cells) {
    if (cell.value != no_value) put(segments_[(cell.tag & bit) == 0 ? number : added], cell);
  }
  publish(number, tag & ~bit);
  publish(added, tag | bit);
}

template <class Value>
void HashIndex<Value>::double_directory() {
  std::vector<Route> doubled(std::size_t{2} << depth_);
  for (std::size_t index = 0; index < doubled.size(); ++index)
    doubled[index] = depth_ == 0 ? root_ : directory_[index / 2];
  directory_ = std::move(doubled);
  ++depth_;
}

// Routes to the segment all tags that agree with `tag` in the segment's top bits.
template <class Value>
void HashIndex<Value>::publish(std::uint32_t segment, std::uint32_t tag) {
  std::vector<Cell>& cells = segments_[segment].cells;
  const Route route{cells.data(), static_cast<std::uint32_t>(cells.size() - 1), segment};
  if (depth_ == 0) {
    root_ = route;
    return;
  }
  const std::size_t count = std::size_t{1} << (depth_ - segments_[segment].depth);
  std::fill_n(&directory_[directory_index(tag) & ~(count - 1)], count, route);
}

// The first segment is empty like all others, so it can answer every look-up until it is freed last.
template <class Value>
bool HashIndex<Value>::drop_some() {
  depth_ = segments_.front().depth = 0;
  publish(0, 0);
  for (std::size_t dropped = 0; segments_.size() > 1; ++dropped) {
    if (dropped == segments_dropped_at_once) return false;
    cell_count_ -= segments_.back().cells.size();
    segments_.pop_back();
  }
  if (cell_count_ > cells_min) *this = HashIndex();
  return true;
}

}  // namespace shoal::engine
