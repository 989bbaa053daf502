#pragma once
// A LogObserver reads one shard's log without claiming it, so the log's owner is not fenced. It holds the
// whole result in memory, and is meant for small logs. No call blocks. It is not thread-safe.

#include <memory>
#include <optional>
#include <string>

#include "journal/lane_log.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A log as its next owner would find it.
struct ObservedLog {
  OwnerId owner{};      // of the last valid claim; 0 if the log has never been claimed
  Decision decision{};  // of that claim
  Sequence next{1};     // the sequence number of the next record
  // The records from the last checkpoint, or an earlier one, on. Iterate with take_record.
  std::string records{};
};

class LogObserver {
 public:
  virtual ~LogObserver() = default;

  // Starts a read. It waits as long as the storage does not respond. Requires: no read is in progress.
  virtual void read() = 0;
  // Returns the result of the read, once. Call it after each call of the observer's wake function.
  virtual std::optional<Result<ObservedLog>> poll() = 0;
};

// The means to own a log, and to read it while another process owns it.
struct LogAccess {
  std::unique_ptr<LaneLog> log;
  std::unique_ptr<LogObserver> observer;
};

}  // namespace shoal::journal
