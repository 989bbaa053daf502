#pragma once
// Positions: tracks which source records a durable shard has processed, and writes that to its log.
//
// Pure: time is an argument. Owned by the shard's journal and used only on its lane. A position is in one of
// three states:
// - staged: its turn has something to log, and the next record contains both;
// - unlogged: its turn has nothing to log, so it is added to the next record that is written anyway;
// - logged: it is in the log.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "host/lanes/durable/log_ownership.hpp"
#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/ledgers/unlogged_records.hpp"
#include "host/lanes/turns/durable_turn.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

class Positions {
 public:
  // `ownership` outlives this.
  explicit Positions(const LogOwnership& ownership) : ownership_(ownership) {}

  SourcePositions& logged() { return logged_; }
  // Returns null if the log has no position for the partition.
  const SourcePositions::Position* find(std::uint32_t source, Partition partition) const {
    return logged_.find(source, partition);
  }
  // Whether a position of the partition is committed, so that the next owner does not consider the log lost.
  bool knows(std::uint32_t source, Partition partition) const;
  // Notes that the partition is read from `from` on. This is logged before any of its records finishes, so a
  // log that does not know a partition with finished records must have been lost.
  void begin_partition(std::uint32_t source, Partition partition, Offset from);

  // Consecutive positions are merged into one run. The function is inline, so that the caller's position
  // stays in registers.
  void stage(const journal::SourcePosition& position) {
    if (staged_.empty() || !is_followed(staged_.back(), position)) return begin_run(position);
    const std::uint32_t before = staged_.back().before;
    staged_.back() = position;
    staged_.back().before = before + 1;
  }
  // Requires: the record stays valid until `sum_up_record`, or until the next one is staged.
  void stage(const DurableTurn::SourceMark& source, const shoal_record& record) {
    stage(position_of(source, record));
    unsummed_ = &record;
  }
  // Computes the CRC of the last staged record before its bytes are freed. Only the last of a run needs one.
  void sum_up_record() {
    if (unsummed_ == nullptr) return;
    staged_.back().crc = record_crc(*unsummed_);
    unsummed_ = nullptr;
  }
  // An upper bound on the size of the staged positions in a record.
  std::size_t staged_bytes() const { return staged_bytes_; }

  void add_unlogged(const DurableTurn::SourceMark& source, const shoal_record& record);
  bool has_unlogged() const { return !unlogged_.runs().empty(); }
  // Returns true if unlogged positions have waited for a minute, which is long before retention can delete
  // their records. Call it at each tick.
  bool check_overdue(std::int64_t now_ns);

  // Whether the positions alone require a record: some are staged, a partition begins, or many are unlogged.
  bool needs_record(std::size_t record_bytes_max) const {
    return !staged_.empty() || begins_partition_ || unlogged_.bytes() > record_bytes_max / unlogged_share;
  }
  // Returns the positions for the next record: the staged ones, `note`, and the unlogged ones. The view is
  // valid until `appended` or `drop_staged`, one of which has to follow.
  std::span<const journal::SourcePosition> collect(const std::optional<journal::SourcePosition>& note);
  // Called when the record with the collected positions has been appended.
  void appended();
  void drop_staged() {
    staged_.clear();
    staged_bytes_ = 0;
    unsummed_ = nullptr;
  }

  void add_logged(const journal::SourcePosition& position);
  void add_logged(const journal::SourceProgress& progress);
  void clear();

 private:
  static constexpr std::size_t unlogged_share = 16;  // they may take 1/16 of a log record

  // The offsets are compared in the middle. Otherwise g++ loads source and partition as one word, which
  // stalls on the two preceding stores.
  static bool is_followed(const journal::SourcePosition& last, const journal::SourcePosition& position) {
    return last.source == position.source && last.offset + 1 == position.offset &&
           last.partition == position.partition;
  }
  // The position has no CRC yet.
  static journal::SourcePosition position_of(const DurableTurn::SourceMark& source,
                                             const shoal_record& record) {
    return {source.source, record.partition, record.offset, source.finished_below.value, record.timestamp_ms};
  }
  void begin_run(const journal::SourcePosition& position);

  const LogOwnership& ownership_;
  SourcePositions logged_;
  std::vector<journal::SourcePosition> staged_;
  std::size_t staged_bytes_ = 0;
  const shoal_record* unsummed_ = nullptr;  // the last staged record, while it has no CRC
  UnloggedRecords unlogged_;
  std::int64_t unlogged_from_ns_ = 0;  // the last tick at which there were none
  bool begins_partition_ = false;      // an unlogged position is the start of a partition
  std::uint64_t begun_ = 0;            // the sequence of the last record with such a start
};

}  // namespace shoal::lanes
