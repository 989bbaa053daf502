#pragma once
// Positions tracks which Kafka records a durable shard has processed, and supplies that information for the
// shard's log. A position is the topic, partition and offset of a Kafka record. It is in one of three states:
// - staged: the turn (handler call) for the Kafka record has changes to log, and the next log record will
//   contain both the changes and the position;
// - unlogged: the turn has nothing to log, so the position waits for the next log record that is written
//   anyway;
// - logged: the position is in the log.
//
// The class reads no clock; the caller passes the time. An instance is owned by the shard's journal and used
// only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "host/engine/shard_log/log_ownership.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "host/engine/shard_tables/unlogged_records.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

class PartitionWatermark;

class Positions {
 public:
  // `ownership` must outlive this object.
  explicit Positions(const LogOwnership& ownership) : ownership_(ownership) {}

  SourcePositions& logged() { return logged_; }
  // Returns null if the log has no position for the partition.
  const SourcePositions::Position* find(std::uint32_t source, Partition partition) const {
    return logged_.find(source, partition);
  }
  // Whether the log has a committed position for the partition. If so, the shard's next owner will not
  // conclude that the log was lost.
  bool knows(std::uint32_t source, Partition partition) const;
  // Whether the shard consumed any partition of the topic before its last recovery.
  bool has_recovered(std::uint32_t source) const;
  // Notes that the partition is consumed from offset `from` on. This start is logged before any Kafka record
  // of the partition finishes. So if a partition has finished records but the log does not mention the
  // partition, the earlier log must have been lost.
  void begin_partition(std::uint32_t source, Partition partition, Offset from);
  // Returns the partition's watermark, which begins as the logged one. Until `clear`, each log record stores
  // its value at the offset where a recovery would continue.
  std::shared_ptr<PartitionWatermark> watermark_of(std::uint32_t source, Partition partition);
  // Removes the watermarks of all partitions, as of the next log record. Requires: no record is in flight.
  void forget_watermarks();

  // Stages a position. Consecutive positions are merged into one run (a range of offsets). The function is
  // inline, so that the caller's position stays in registers.
  void stage(const journal::SourcePosition& position) {
    if (staged_.empty() || !is_followed(staged_.back(), position)) return begin_run(position);
    const std::uint32_t before = staged_.back().before;
    staged_.back() = position;
    staged_.back().before = before + 1;
  }
  // Requires: `record` stays valid until `sum_up_record` is called or the next Kafka record is staged.
  void stage(const DurableTurn::SourceMark& source, const shoal_record& record) {
    if (!staged_.empty() && staged_.back().source != source.source) [[unlikely]]
      return_to_run(source.source);
    stage(position_of(source, record));
    unsummed_ = &record;
  }
  // Computes the CRC of the last staged Kafka record; call it before the record's bytes are freed. Only the
  // last record of a run needs a CRC.
  void sum_up_record() {
    if (unsummed_ == nullptr) return;
    staged_.back().crc = record_crc(*unsummed_);
    unsummed_ = nullptr;
  }
  // An upper bound on the size of the staged positions in a log record.
  std::size_t staged_bytes() const { return staged_bytes_; }

  void add_unlogged(const DurableTurn::SourceMark& source, const shoal_record& record);
  bool has_unlogged() const { return !unlogged_.runs().empty() || has_unlogged_watermark(); }
  // Returns true if unlogged positions have waited for a minute, which is long before Kafka's retention can
  // delete the records at these positions. Call it at each periodic tick of the lane.
  bool check_overdue(std::int64_t now_ns);
  // Ends that wait early.
  void make_overdue() { unlogged_from_ns_ = INT64_MIN; }

  // Whether the positions alone require a log record. That is so if positions are staged, if the start of a
  // partition has to be logged, or if many positions are unlogged.
  bool needs_record(std::size_t record_bytes_max) const {
    return !staged_.empty() || begins_partition_ || unlogged_.bytes() > record_bytes_max / unlogged_share;
  }
  // Returns the positions for the next log record: the staged positions, `notes`, and the unlogged positions.
  // `notes` say how far receivers have acknowledged this shard's tells (see TellWindows::take_notes). The
  // span is valid until `appended` or `drop_staged`. The caller must call one of these two next.
  std::span<const journal::SourcePosition> collect(std::span<const journal::SourcePosition> notes);
  // Called when the log record with the collected positions has been appended.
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
  static constexpr std::size_t unlogged_share = 16;  // unlogged positions may fill 1/16 of a log record
  static constexpr std::size_t recent_runs = 16;     // how far `return_to_run` searches

  // The offsets are deliberately compared between `source` and `partition`. Otherwise g++ loads these two
  // fields as one word, and that load stalls on the two preceding stores.
  static bool is_followed(const journal::SourcePosition& last, const journal::SourcePosition& position) {
    return last.source == position.source && last.offset + 1 == position.offset &&
           last.partition == position.partition;
  }
  // The returned position has no CRC yet.
  static journal::SourcePosition position_of(const DurableTurn::SourceMark& source,
                                             const shoal_record& record) {
    return {source.source, record.partition, record.offset, source.finished_below.value, record.timestamp_ms};
  }
  void begin_run(const journal::SourcePosition& position);
  void return_to_run(std::uint32_t source);
  bool has_unlogged_watermark() const;
  void stage_newest(const SourcePositions::Position& logged, std::int64_t timestamp_ms);
  void stage_watermarks();

  const LogOwnership& ownership_;
  SourcePositions logged_;
  std::vector<journal::SourcePosition> staged_;
  std::size_t staged_bytes_ = 0;
  const shoal_record* unsummed_ = nullptr;  // the last staged Kafka record, until its CRC is computed
  UnloggedRecords unlogged_;
  std::map<std::pair<std::uint32_t, Partition>, std::shared_ptr<PartitionWatermark>> watermarks_;
  std::vector<journal::OffsetRange> runs_;  // a reused buffer
  std::int64_t unlogged_from_ns_ = 0;       // the last tick at which no position was unlogged
  bool begins_partition_ = false;           // one of the unlogged positions is the start of a partition
  std::vector<std::uint32_t> new_sources_;  // the topics that the recovered log did not mention
  // The sequence number of the last log record with the start of a partition.
  std::uint64_t begun_ = 0;
};

}  // namespace shoal::engine
