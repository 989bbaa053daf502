#pragma once
// LogRead reads the log records of several shards from the file log. Each shard's log is a chain of epochs
// (periods of ownership), and each epoch is stored in one volume (a sequence of segment files). Shards whose
// records share a volume are read in a single scan. The class is not thread-safe.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "journal/file/log_scan.hpp"
#include "journal/file/recent.hpp"
#include "journal/ids.hpp"
#include "journal/record_sink.hpp"

namespace shoal::journal {

// A range of a volume that contains records of one epoch of a shard.
struct ReadStretch {
  Volume volume;
  Epoch epoch;
  Position from;
  Position end;
};

struct ReadPlan {
  LogShard shard;
  std::deque<ReadStretch> stretches;  // oldest first
  Sequence first;                     // the first record to read
  Sequence next;                      // one past the last record
};

class LogRead {
 public:
  LogRead(Storage& storage, const JournalId& journal, std::vector<ReadPlan> plans);

  // Advances by one commit. Returns false at the end. Fails if expected data is missing or damaged, but first
  // reads the shards that do not need that data.
  Result<bool> step(RecordSink& sink);
  // Whether the end has been reached, so that only the shards with a `failure_of` are incomplete.
  bool has_ended() const { return has_ended_; }
  // Returns null unless some of the shard's records are missing.
  const Error* failure_of(LogShard shard) const;
  // The size of the commits that have been read, including the records of other shards.
  std::uint64_t bytes() const { return bytes_; }
  // The position of the commit whose records the sink is receiving.
  Position commit() const { return commit_; }

 private:
  struct Reading {
    ReadPlan plan;
    Sequence expected;  // the next sequence number
  };

  using Readings = std::unordered_map<LogShard, Reading*>;

  Result<bool> begin_scan();
  Result<void> take(const ScannedCommit& commit, RecordSink& sink);
  void end_scan();
  void fail(const Reading& reading);

  Storage& storage_;
  JournalId journal_;
  std::vector<Reading> readings_;
  Readings in_scan_;
  Recent<Readings> recent_;
  std::optional<LogScan> scan_;
  Position scan_end_;
  Position commit_;
  std::uint64_t bytes_ = 0;
  std::optional<Error> damage_;  // the last one that was skipped
  std::map<LogShard, Error> failures_;
  bool has_ended_ = false;
};

}  // namespace shoal::journal
