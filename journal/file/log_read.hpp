#pragma once
// LogRead: hands over the records of several shards, each along its chain of epochs. Shards whose records are
// in the same volume are read in one scan of it. One caller at a time.

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "journal/file/log_scan.hpp"
#include "journal/file/recent.hpp"
#include "journal/ids.hpp"
#include "journal/record_sink.hpp"

namespace shoal::journal {

// A stretch of one volume with records of one epoch of the shard.
struct ReadStretch {
  Volume volume;
  Epoch epoch;
  Position from;
  Position end;
};

struct ReadPlan {
  LogShard shard;
  std::deque<ReadStretch> stretches;  // oldest first
  Sequence first;                     // of the first record that is wanted
  Sequence next;                      // of the one after the last
};

class LogRead {
 public:
  LogRead(Storage& storage, const JournalId& journal, std::vector<ReadPlan> plans);

  // Goes on by one commit; false: all is read. Error: something that is to be there is not, or is damaged.
  Result<bool> step(RecordSink& sink);

 private:
  struct Reading {
    ReadPlan plan;
    Sequence expected;  // zero before the first
  };

  using Readings = std::unordered_map<LogShard, Reading*>;

  Result<bool> begin_scan();
  Result<void> take(const ScannedCommit& commit, RecordSink& sink);
  void end_scan();

  Storage& storage_;
  JournalId journal_;
  std::vector<Reading> readings_;
  Readings in_scan_;
  Recent<Readings> recent_;
  std::optional<LogScan> scan_;
  Position scan_end_;
};

}  // namespace shoal::journal
