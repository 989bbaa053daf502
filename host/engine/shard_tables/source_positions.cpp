#include "host/engine/shard_tables/source_positions.hpp"

#include <algorithm>
#include <utility>

#include "journal/crc32c.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

void raise_low(SourcePositions::Position& position, Offset low) {
  if (low > position.low) {
    position.low = low;
    position.unobserved.reset();  // a log record repeats it first, with its new `low`
  }
  while (!position.above.empty() && position.above.front() <= position.low) {
    if (position.above.front() == position.low) ++position.low.value;
    position.above.pop_front();
  }
}

void hold(SourcePositions::Position& position, Offset offset) {
  if (position.holds(offset)) return;
  if (offset == position.low) return raise_low(position, Offset{offset.value + 1});
  if (position.above.empty() || position.above.back() < offset) {
    position.above.push_back(offset);
  } else {
    position.above.insert(std::lower_bound(position.above.begin(), position.above.end(), offset), offset);
  }
}

bool comes_before(const SourcePositions::Position& position, const std::pair<std::uint32_t, Partition>& key) {
  return std::pair(position.source, position.partition) < key;
}

std::string_view text_of(shoal_bytes bytes) { return is_null(bytes) ? std::string_view() : to_view(bytes); }

}  // namespace

std::uint32_t record_crc(const shoal_record& record) {
  return journal::crc32c(text_of(record.value), journal::crc32c(text_of(record.key)));
}

// Sets `recent_` to the index that the partition has or would get. Returns whether it is there.
bool SourcePositions::search(std::uint32_t source, Partition partition) const {
  const auto found =
      std::lower_bound(positions_.begin(), positions_.end(), std::pair(source, partition), comes_before);
  recent_ = static_cast<std::size_t>(found - positions_.begin());
  return is_at(recent_, source, partition);
}

SourcePositions::Position& SourcePositions::at(std::uint32_t source, Partition partition) {
  if (find(source, partition) == nullptr) {
    positions_.insert(positions_.begin() + static_cast<std::ptrdiff_t>(recent_),
                      Position{source, partition, {}, {}, {}});
  }
  return positions_[recent_];
}

void SourcePositions::add(std::uint32_t source, Partition partition, const RecordMark& record, Offset low) {
  Position& position = at(source, partition);
  raise_low(position, low);
  if (record.offset >= position.last.offset) position.last = record;
  hold(position, record.offset);
}

void SourcePositions::add_run(std::uint32_t source, Partition partition, Offset first, Offset end) {
  Position& position = at(source, partition);
  if (first <= position.low) return raise_low(position, end);
  for (Offset offset = first; offset < end; ++offset.value) hold(position, offset);
}

void SourcePositions::finished_below(std::uint32_t source, Partition partition, Offset low,
                                     const RecordMark& last) {
  Position& position = at(source, partition);
  raise_low(position, low);
  if (last.offset >= position.last.offset) position.last = last;
}

}  // namespace shoal::engine
