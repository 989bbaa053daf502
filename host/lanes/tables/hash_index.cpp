#include "host/lanes/tables/hash_index.hpp"

#include <algorithm>
#include <utility>

namespace shoal::lanes {

namespace {

constexpr std::size_t index_cells_min = 16;
// Uniform hashes need about two routes per segment. Ids that were chosen to collide could otherwise double
// the directory with each split.
constexpr std::size_t routes_per_segment_max = 8;
constexpr std::size_t segments_dropped_at_once = 8;

// The maximum load factor is between 0.70 and 0.81. It differs among the segments, which fill at the same
// rate, and would otherwise all be split at about the same time.
std::size_t size_max_of(std::uint32_t segment, std::size_t cells) { return cells * (52 - segment % 8) / 64; }

}  // namespace

HashIndex::HashIndex() : cell_count_(index_cells_min) {
  segments_.push_back({std::vector<Cell>(index_cells_min), 0, 0});
  publish(0, 0);
}

void HashIndex::put(Segment& segment, const Cell& cell) {
  const std::size_t mask = segment.cells.size() - 1;
  std::size_t position = cell.tag & mask;
  while (segment.cells[position].value != no_value) position = (position + 1) & mask;
  segment.cells[position] = cell;
  ++segment.size;
}

std::uint32_t HashIndex::position_of(const Route& route, std::uint32_t tag, std::uint32_t value) {
  std::uint32_t position = tag & route.mask;
  while (route.cells[position].value != value) position = (position + 1) & route.mask;
  return position;
}

void HashIndex::insert(std::uint64_t hash, std::uint32_t value) {
  const std::uint32_t tag = tag_of(hash);
  for (;; grow(tag)) {
    const std::uint32_t number = route_of(tag).segment;
    Segment& segment = segments_[number];
    if (segment.size < size_max_of(number, segment.cells.size())) return put(segment, {tag, value});
  }
}

std::uint32_t& HashIndex::at(std::uint64_t hash, std::uint32_t value) {
  const Route& route = route_of(tag_of(hash));
  return segments_[route.segment].cells[position_of(route, tag_of(hash), value)].value;
}

// Backward-shift deletion keeps every probe sequence unbroken without tombstones.
void HashIndex::erase(std::uint64_t hash, std::uint32_t value) {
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
}

// Doubles the cells for the segment of `tag`, by splitting the segment or by enlarging it.
[[gnu::noinline]] void HashIndex::grow(std::uint32_t tag) {
  const std::uint32_t number = route_of(tag).segment;
  const Segment old = std::move(segments_[number]);
  const std::size_t count = old.cells.size();
  cell_count_ += count;
  const bool may_deepen = old.depth < depth_ || directory_.size() < routes_per_segment_max * segments_.size();
  if (count != segment_cells || !may_deepen) {
    segments_[number] = {std::vector<Cell>(2 * count), 0, old.depth};
    for (const Cell& cell : old.cells) {
      if (cell.value != no_value) put(segments_[number], cell);
    }
    return publish(number, tag);
  }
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

void HashIndex::double_directory() {
  std::vector<Route> doubled(std::size_t{2} << depth_);
  for (std::size_t index = 0; index < doubled.size(); ++index)
    doubled[index] = depth_ == 0 ? root_ : directory_[index / 2];
  directory_ = std::move(doubled);
  ++depth_;
}

// Routes to the segment all tags that agree with `tag` in the segment's top bits.
void HashIndex::publish(std::uint32_t segment, std::uint32_t tag) {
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
bool HashIndex::drop_some() {
  depth_ = segments_.front().depth = 0;
  publish(0, 0);
  for (std::size_t dropped = 0; segments_.size() > 1; ++dropped) {
    if (dropped == segments_dropped_at_once) return false;
    cell_count_ -= segments_.back().cells.size();
    segments_.pop_back();
  }
  if (cell_count_ > index_cells_min) *this = HashIndex();
  return true;
}

}  // namespace shoal::lanes
