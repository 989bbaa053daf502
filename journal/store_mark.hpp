#pragma once
// A StoreMark says how much of a shard's log the state store (a local cache of entity states) reflects, so
// that the store's content can be validated against that log.
//
// The mark has a sequence number, an epoch (a numbered period of ownership of the log) and an owner. A
// sequence number alone does not identify a log record, because a new owner may end the previous epoch before
// its last records, and then reuses their numbers. Adding the epoch is not enough either: after a journal is
// restored from a backup, different owners reuse the same epoch numbers.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "journal/chain.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// What a replay from the last full checkpoint would have counted at some log record.
struct LogSummary {
  std::uint64_t checkpoint_bytes = 0;  // of the last complete checkpoint
  std::uint64_t earlier_bytes = 0;     // of the log before the latest checkpoint_begin
  std::uint64_t new_bytes = 0;         // of the turns since that record
  std::uint64_t repeated_bytes = 0;    // of the checkpoint that it begins
  // The newest state versions since that record, and before it.
  std::uint32_t state_version = 0;
  std::uint32_t earlier_state_version = 0;
  bool is_checkpointing = false;  // that checkpoint has not ended
  // The Unix times of the first erasures since it began, and before it if it has not ended; 0 for none.
  std::int64_t erased_ms = 0;
  std::int64_t earlier_erased_ms = 0;
  friend bool operator==(const LogSummary&, const LogSummary&) = default;
};

// A light checkpoint from which a recovery may start, because the store has all changes of states, rows and
// reminders that precede it.
struct ResumePoint {
  Sequence begin;              // of its light_begin record; 0 if there is no such checkpoint
  std::uint64_t settings = 0;  // of that record
  std::string bookmark{};      // see LaneLog::bookmark
  LogSummary log{};

  bool is_set() const { return begin.value > 0; }
  friend bool operator==(const ResumePoint&, const ResumePoint&) = default;
};

// The number of a table's stored rows in a collection, or in the whole table.
struct RowCount {
  char table = 0;
  std::optional<std::string> collection{};
  std::uint64_t count = 0;
  friend bool operator==(const RowCount&, const RowCount&) = default;
};

// Says what the stored indexes of the states' fields are good for.
struct IndexMark {
  std::uint64_t definition = 0;  // identifies the fields and the module; 0 if the store has no index
  Sequence through{};            // the indexes reflect all changes up to this log record; 0 if incomplete
  friend bool operator==(const IndexMark&, const IndexMark&) = default;
};

// A mark makes three guarantees. First, nothing that is stored is newer than the log record `committed`,
// which this owner committed in this epoch. Second, the store covers one checkpoint: it has all entity
// changes before `checkpoint_begin` and all snapshots up to `checkpoint_end`, or newer states. Without a
// checkpoint, both of these fields are 0. Third, it covers `resume`. Without that, the stored rows are of no
// use to a later owner.
struct StoreMark {
  Epoch epoch;
  OwnerId owner;
  Sequence committed;
  Sequence checkpoint_begin;
  Sequence checkpoint_end;
  ResumePoint resume{};
  std::uint64_t state_count = 0;       // an estimate
  std::vector<RowCount> row_counts{};  // exact; counts of 0 are omitted
  IndexMark index{};
  friend bool operator==(const StoreMark&, const StoreMark&) = default;
};

enum class MarkVerdict : std::uint8_t {
  stands,
  unknown_epoch,  // the mark's epoch is invalid, or older than the oldest epoch left in the log
  other_owner,    // the epoch belongs to another copy of the journal
  past_its_end,   // the epoch or the log ends before the mark
};

// Validates the mark. `epochs` are the valid epochs of the shard's log, and the last of them has just begun.
MarkVerdict judge(const StoreMark& mark, std::span<const OwnedEpoch> epochs);

// Returns a human-readable description.
std::string_view text_of(MarkVerdict verdict);

}  // namespace shoal::journal
