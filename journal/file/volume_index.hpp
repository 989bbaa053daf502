#pragma once
// VolumeIndex summarizes the log records in one volume, for each shard and epoch (period of ownership). A
// volume is the sequence of segment files to which one lane writes the logs of its shards. The index is built
// by an incremental scan, which may skip the volume's beginning. The class is not thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/log_scan.hpp"
#include "journal/file/recent.hpp"
#include "journal/ids.hpp"
#include "journal/record.hpp"

namespace shoal::journal {

struct CheckpointBegun {
  Sequence sequence;
  Position commit;  // the commit that contains the checkpoint's first record
};
struct CheckpointEnded {
  Sequence sequence;
  Sequence begin;  // where the checkpoint began, which may be in an earlier epoch
};

struct EpochSummary {
  Sequence first;
  Sequence last;
  Sequence whole_from;   // no record is missing between this one and `last`
  Position last_commit;  // the commit that contains `last`
  Sequence last_synced;  // zero if no record is known to be synced; later records are in `tail()`
  bool is_closed = false;
  std::vector<CheckpointBegun> begun;  // this list and the next are ordered oldest first
  std::vector<CheckpointEnded> ended;
};

class VolumeIndex {
 public:
  VolumeIndex(Storage& storage, const JournalId& journal, Volume volume, Position start = {})
      : storage_(storage), journal_(journal), volume_(volume), start_(start) {}

  // Makes the index include the commits from `start` on. If it began later, the next scan starts over.
  void extend_to(Position start);
  // Whether the index knows how the claim's epoch ends, although it may have skipped that epoch's beginning.
  bool covers(const Claim& claim) const {
    return start_ <= claim.start || find(claim.shard, claim.epoch) != nullptr;
  }

  // Indexes what has been written since the last call. Fails like LogScan, but skips damage that intact
  // commits follow.
  Result<void> refresh();
  // Fails with `refused` if such damage may hold records that a recovery needs from the claim's epoch.
  // Requires: `refresh` has succeeded.
  Result<void> check(const Claim& claim) const;

  // Does about `bytes` of the next `refresh` in advance, rounded up to a whole commit. Returns false if
  // little is left, or on an error, which `refresh` will then report. Until that `refresh`, only the
  // checkpoint lists in the summaries may be used.
  bool scan_ahead(std::uint64_t bytes);
  // Like `scan_ahead`, but reports an error.
  Result<bool> scan_some(std::uint64_t bytes);
  // Returns the claim's epoch as far as it is known to be synced. This needs no `refresh`.
  Link synced_part(const Claim& claim) const;
  // Makes the next scan start over.
  void forget();
  // Forgets the checkpoints in deleted segments. Returns false if the volume is gone or unreadable.
  bool trim();
  // Whether all commits before `position` are indexed.
  bool reaches(Position position) const { return scan_ && scan_->position() >= position; }

  // Returns null if the epoch has no records in this volume.
  const EpochSummary* find(LogShard shard, Epoch epoch) const;
  // Everything before this position is known to be synced. Only `tail()` can follow this position.
  Position synced_end() const { return scan_->synced_end(); }
  // Where the next commit would start.
  Position end() const { return scan_->position(); }
  // The records of the last commit, if that commit is not known to be synced.
  std::string_view tail() const { return tail_; }

 private:
  using Key = std::pair<LogShard, Epoch>;
  struct KeyHash {
    std::size_t operator()(const Key& key) const {
      return std::hash<LogShard>{}(key.first) ^ key.second.value;
    }
  };
  using Epochs = std::unordered_map<Key, EpochSummary, KeyHash>;

  bool start_over();
  Result<void> find_what_is_new();
  Result<void> resume();
  Result<void> scan_on();
  Result<bool> take_some(std::uint64_t bytes);
  Result<void> take_in(const ScannedCommit& commit);
  EpochSummary& summary_of(const RecordHeader& header);

  Storage& storage_;
  JournalId journal_;
  Volume volume_;
  Position start_;
  std::optional<LogScan> scan_;
  Epochs epochs_;
  Recent<Epochs> recent_;
  Position last_commit_;
  std::vector<EpochSummary*> in_last_commit_;  // the epochs that have unsynced records
  std::string tail_;
  std::vector<std::pair<Position, Error>> damage_;  // where each skip ended, in order, and why it was needed
  // `scan_ahead` has failed since the last refresh. Retrying it would restart the scan endlessly.
  bool has_failed_ahead_ = false;
};

}  // namespace shoal::journal
