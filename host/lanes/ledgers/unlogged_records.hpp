#pragma once
// UnloggedRecords tracks the consumed Kafka records whose handling wrote nothing to the shard's log. The next
// log record marks them as processed, because handling them again after later state changes could have an
// effect.
//
// Consecutive offsets are stored as one run (a range). A run is dropped when a later entry says that all
// offsets up to it have finished, so hours of Kafka records take only a few runs. The object does no I/O. It
// is owned by the shard's journal and used only on the shard's lane (worker thread).

#include <cstddef>
#include <vector>

#include "journal/record.hpp"

namespace shoal::lanes {

inline constexpr std::size_t position_bytes_max = 64;  // the largest size of one run in a log record

class UnloggedRecords {
 public:
  // Adds a Kafka record that has been handled. Requires: `position.before` is 0.
  void add(const journal::SourcePosition& position);
  // Each run has the fingerprint (timestamp and CRC) of its last Kafka record.
  const std::vector<journal::SourcePosition>& runs() const { return runs_; }
  // An upper bound on the size of the runs in a log record. There are many runs only if the offsets after an
  // unfinished Kafka record have gaps.
  std::size_t bytes() const { return runs_.size() * position_bytes_max; }
  void clear() { runs_.clear(); }

 private:
  std::vector<journal::SourcePosition> runs_;
};

}  // namespace shoal::lanes
