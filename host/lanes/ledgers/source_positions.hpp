#pragma once
// SourcePositions: tracks which source records a durable shard's log already covers, to deduplicate records
// that are read again.
//
// For each partition, all offsets below `low` have finished. Higher offsets in the log are listed, and `low`
// advances over them when there is no gap. The last record's timestamp and checksum are stored too, to detect
// a recreated topic. Pure. Owned by the shard and used only on its lane.

#include <cstdint>
#include <deque>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// The fingerprint of a record in a partition.
struct RecordMark {
  Offset offset{-1};  // -1: no record
  std::int64_t timestamp_ms = -1;
  std::uint32_t crc = 0;  // its record_crc

  bool operator==(const RecordMark&) const = default;
};

// The CRC32C of the key followed by the value. A null key or value is treated as empty.
std::uint32_t record_crc(const shoal_record& record);

class SourcePositions {
 public:
  struct Position {
    std::uint32_t source;  // journal::type_number of the topic
    Partition partition;
    Offset low{0};             // every offset below it has finished
    std::deque<Offset> above;  // further offsets in the log, ascending
    RecordMark last;           // of the highest offset that the log holds

    // Whether the log covers that offset.
    bool holds(Offset offset) const;
  };

  // Notes that the log covers the record, and that all below `low` have finished. `low` never decreases.
  void add(std::uint32_t source, Partition partition, const RecordMark& record, Offset low);
  // Notes that the log covers the records [first, end).
  void add_run(std::uint32_t source, Partition partition, Offset first, Offset end);
  // Notes that all offsets below `low` have finished, and that `last` is the highest record in the log.
  void finished_below(std::uint32_t source, Partition partition, Offset low, const RecordMark& last);

  // Returns null for an unknown partition. Valid until the next partition is added.
  const Position* find(std::uint32_t source, Partition partition) const;
  const std::vector<Position>& all() const { return positions_; }
  void clear() { positions_.clear(); }

 private:
  Position& at(std::uint32_t source, Partition partition);

  // Sorted by source and partition: one partition per topic, and the shards that send tells to this one.
  std::vector<Position> positions_;
};

}  // namespace shoal::lanes
