#pragma once
// SourcePositions tracks which consumed Kafka records a durable shard's log already covers, so that records
// which are consumed again can be deduplicated.
//
// For each partition, all offsets below `low` have finished. Higher offsets that the log covers are listed
// individually, and `low` advances over them when there is no gap. The last Kafka record's timestamp and
// checksum are stored too, to detect a recreated topic. The object does no I/O. It is owned by the shard and
// used only on the shard's lane.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// The fingerprint of a Kafka record in a partition.
struct RecordMark {
  Offset offset{-1};  // -1 if there is no record
  std::int64_t timestamp_ms = -1;
  std::uint32_t crc = 0;  // the result of record_crc

  bool operator==(const RecordMark&) const = default;
};

// The CRC32C of the key followed by the value. A null key or value is treated as empty.
std::uint32_t record_crc(const shoal_record& record);

// A position of this partition only says that the topic is read, by other shards of the type.
inline constexpr Partition placeholder_partition{INT32_MAX};

class SourcePositions {
 public:
  struct Position {
    std::uint32_t source;  // identifies the topic: journal::type_number of the topic's name
    Partition partition;
    Offset low{0};                   // every offset below this value has finished
    std::deque<Offset> above;        // the higher offsets that the log covers, in ascending order
    RecordMark last;                 // the fingerprint of the highest offset that the log covers
    std::int64_t watermark_ms = -1;  // the partition's watermark at `start()`, if it has one
    std::int64_t newest_ms = -1;  // the newest Kafka timestamp, if the log has noted that it is not `last`'s
    std::optional<Offset> unobserved{};  // the first finished record that the watermark does not reflect

    bool has_watermark() const { return watermark_ms >= 0 || unobserved; }
    // Where a recovery continues.
    Offset start() const { return std::min(low, unobserved.value_or(low)); }
    // The offset after the highest one that the log covers.
    Offset end() const { return above.empty() ? low : Offset{above.back().value + 1}; }
    // Whether the log covers that offset.
    bool holds(Offset offset) const {
      return offset < low || (!above.empty() && std::binary_search(above.begin(), above.end(), offset));
    }
  };

  // Notes that the log covers the Kafka record, and that all offsets below `low` have finished. The stored
  // `low` never decreases.
  void add(std::uint32_t source, Partition partition, const RecordMark& record, Offset low);
  // Notes that the log covers the offsets [first, end).
  void add_run(std::uint32_t source, Partition partition, Offset first, Offset end);
  // Notes that all offsets below `low` have finished, and that `last` is the highest offset that the log
  // covers.
  void finished_below(std::uint32_t source, Partition partition, Offset low, const RecordMark& last);
  // Forgets which records the log covers, so that all offsets from `low` on run again.
  void reset(std::uint32_t source, Partition partition, Offset low) {
    Position& position = at(source, partition);
    position = {source, partition, low, {}, {}, position.watermark_ms};
  }
  void set_watermark(std::uint32_t source, Partition partition, std::int64_t watermark_ms,
                     std::optional<Offset> unobserved) {
    Position& position = at(source, partition);
    position.watermark_ms = watermark_ms;
    position.unobserved = unobserved;
  }
  void set_newest(std::uint32_t source, Partition partition, std::int64_t timestamp_ms) {
    at(source, partition).newest_ms = timestamp_ms;
  }

  // Returns null for an unknown partition. The pointer is valid until the next partition is added.
  const Position* find(std::uint32_t source, Partition partition) const {
    return is_at(recent_, source, partition) || search(source, partition) ? &positions_[recent_] : nullptr;
  }
  const std::vector<Position>& all() const { return positions_; }
  template <class Predicate>
  void erase_if(Predicate&& predicate) {
    std::erase_if(positions_, predicate);
  }
  void clear() { positions_.clear(); }

 private:
  bool is_at(std::size_t index, std::uint32_t source, Partition partition) const {
    return index < positions_.size() && positions_[index].source == source &&
           positions_[index].partition == partition;
  }
  bool search(std::uint32_t source, Partition partition) const;
  Position& at(std::uint32_t source, Partition partition);

  // Sorted by source and partition. There is one entry for each consumed topic, and one for each shard that
  // sends reliable tells to this shard, because such a sender is tracked like a partition.
  std::vector<Position> positions_;
  // Where the last search ended. Tells arrive in runs from one sender, so a run needs only one search.
  mutable std::size_t recent_ = 0;
};

}  // namespace shoal::engine
