#pragma once
// SegmentedTable is a hash table whose growth never causes a long pause. It consists of small open-addressing
// tables, the segments, each of which is resized on its own. Whenever they hold too many cells on average,
// one of them is split in two (Litwin, "Linear Hashing", 1980). An insertion therefore moves only some
// thousand cells, however large the table is, provided that the hashes are uniformly distributed.
//
// `Cell` is a small, trivially copyable struct with a member `std::uint64_t hash`. An insertion or erasure
// invalidates all pointers to cells. The class is not thread-safe.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::lanes {

template <class Cell>
class SegmentedTable {
 public:
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return capacity_ * sizeof(Cell) + segments_.size() * sizeof(Segment); }

  // Returns the first cell with this hash for which `matches` is true, or null.
  template <class Matches>
  const Cell* find(std::uint64_t hash, Matches&& matches) const {
    if (size_ == 0) return nullptr;
    hash = nonzero(hash);
    const Segment& segment = segments_[index_of(hash)];
    for (std::size_t at = segment.home_of(hash); segment.cells[at].hash != 0; at = segment.after(at)) {
      if (segment.cells[at].hash == hash && matches(segment.cells[at])) return &segment.cells[at];
    }
    return nullptr;
  }
  const Cell* find(std::uint64_t hash) const {
    return find(hash, [](const Cell&) { return true; });
  }
  void prefetch(std::uint64_t hash) const {
    if (size_ == 0) return;
    const Segment& segment = segments_[index_of(hash)];
    __builtin_prefetch(&segment.cells[segment.home_of(hash)]);
  }

  // Adds a cell, even if another one has the same hash.
  void insert(Cell cell) {
    if (segments_.empty()) resize(segments_.emplace_back(), cells_min);
    if (++size_ > segments_.size() * segment_size_mean) split();
    cell.hash = nonzero(cell.hash);
    add(cell);
  }

  // Requires: `cell` is a result of `find`. Backward-shift deletion keeps every probe sequence unbroken.
  void erase(const Cell& cell) {
    Segment& segment = segments_[index_of(cell.hash)];
    std::vector<Cell>& cells = segment.cells;
    const std::size_t mask = cells.size() - 1;
    auto hole = static_cast<std::size_t>(&cell - cells.data());
    for (std::size_t next = segment.after(hole); cells[next].hash != 0; next = segment.after(next)) {
      if (((next - segment.home_of(cells[next].hash)) & mask) < ((next - hole) & mask)) continue;
      cells[hole] = cells[next];
      hole = next;
    }
    cells[hole] = {};
    --segment.size;
    if (cells.size() > cells_min && 8 * segment.size < cells.size()) resize(segment, cells.size() / 2);
    if (--size_ == 0) *this = {};
  }

 private:
  static constexpr std::size_t cells_min = 64;
  static constexpr std::size_t segment_size_mean = 4'096;

  struct Segment {
    std::vector<Cell> cells;  // the size is a power of two; the hash 0 marks a free cell
    std::size_t size = 0;

    // The middle bits are used, because the lowest ones correlate with the shard.
    std::size_t home_of(std::uint64_t hash) const { return (hash >> 16U) & (cells.size() - 1); }
    std::size_t after(std::size_t at) const { return (at + 1) & (cells.size() - 1); }
    void place(const Cell& cell) {
      std::size_t at = home_of(cell.hash);
      while (cells[at].hash != 0) at = after(at);
      cells[at] = cell;
    }
  };

  static std::uint64_t nonzero(std::uint64_t hash) { return hash == 0 ? 1 : hash; }

  // If the hash selects a segment that does not exist yet, the cell is in the one that will be split into it.
  std::size_t index_of(std::uint64_t hash) const {
    const std::size_t index = (hash >> 40U) & mask_;
    return index < segments_.size() ? index : index & (mask_ >> 1U);
  }

  void add(const Cell& cell) {
    Segment& segment = segments_[index_of(cell.hash)];
    if (4 * ++segment.size > 3 * segment.cells.size()) resize(segment, 2 * segment.cells.size());
    segment.place(cell);
  }

  void resize(Segment& segment, std::size_t capacity) {
    capacity_ = capacity_ - segment.cells.size() + capacity;
    for (const Cell& cell : std::exchange(segment.cells, std::vector<Cell>(capacity))) {
      if (cell.hash != 0) segment.place(cell);
    }
  }

  void split() {
    const std::size_t index = segments_.size() - std::bit_floor(segments_.size());
    const std::vector<Cell> cells = std::exchange(segments_[index], {}).cells;
    const std::size_t half = cells.size() > cells_min ? cells.size() / 2 : cells_min;
    capacity_ -= cells.size();
    resize(segments_[index], half);
    resize(segments_.emplace_back(), half);
    mask_ = std::bit_ceil(segments_.size()) - 1;
    for (const Cell& cell : cells) {
      if (cell.hash != 0) add(cell);
    }
  }

  std::vector<Segment> segments_;
  std::size_t mask_ = 0;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;  // the number of cells in all segments
};

}  // namespace shoal::lanes
