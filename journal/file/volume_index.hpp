#pragma once
// VolumeIndex: what one volume holds of each ownership of each shard, as found by one scan that later
// scans go on from. One caller at a time.

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "journal/file/log_scan.hpp"
#include "journal/file/recent.hpp"
#include "journal/ids.hpp"
#include "journal/record.hpp"

namespace shoal::journal {

struct CheckpointBegun {
  Sequence sequence;
  Position commit;  // in which it stands
};
struct CheckpointEnded {
  Sequence sequence;
  Sequence begin;  // perhaps of an earlier epoch
};

struct EpochSummary {
  Sequence first;
  Sequence last;
  Sequence last_synced;  // zero: none; the rest is in the tail
  bool is_closed = false;
  std::vector<CheckpointBegun> begun;  // oldest first, as these:
  std::vector<CheckpointEnded> ended;
};

class VolumeIndex {
 public:
  VolumeIndex(Storage& storage, const JournalId& journal, Volume volume)
      : storage_(storage), journal_(journal), volume_(volume) {}

  // Takes in what has been written since the last time. Error: as LogScan's.
  Result<void> refresh();

  // Does a part of the next refresh: `bytes`, and the rest of a commit. False: little is left, or something
  // is wrong, which the refresh will say. Only the checkpoints of summaries may be used until that refresh.
  bool scan_ahead(std::uint64_t bytes);
  // Whether all commits before `position` are taken in.
  bool reaches(Position position) const { return scan_ && scan_->position() >= position; }

  // Null: it has no records here.
  const EpochSummary* find(LogShard shard, Epoch epoch) const;
  // All before it is known to be synced; behind it stands at most the tail.
  Position synced_end() const { return scan_->synced_end(); }
  // Where the next commit would stand.
  Position end() const { return scan_->position(); }
  // The records of the last commit, if it is not known to be synced.
  std::string_view tail() const { return tail_; }

 private:
  using Key = std::pair<LogShard, Epoch>;
  struct KeyHash {
    std::size_t operator()(const Key& key) const {
      return std::hash<LogShard>{}(key.first) ^ key.second.value;
    }
  };
  using Epochs = std::unordered_map<Key, EpochSummary, KeyHash>;

  void forget();
  Result<void> find_what_is_new();
  Result<void> resume();
  Result<void> scan_on();
  Result<bool> scan_some(std::uint64_t bytes);
  Result<void> take_in(const ScannedCommit& commit);
  EpochSummary& summary_of(const RecordHeader& header);

  Storage& storage_;
  JournalId journal_;
  Volume volume_;
  std::optional<LogScan> scan_;
  Epochs epochs_;
  Recent<Epochs> recent_;
  Position last_commit_;
  std::vector<EpochSummary*> in_last_commit_;  // those whose last is not their last synced
  std::string tail_;
  bool has_failed_ahead_ = false;  // since the last refresh: another try would begin anew, without end
};

}  // namespace shoal::journal
