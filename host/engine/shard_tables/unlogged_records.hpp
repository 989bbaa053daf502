#pragma once
// UnloggedRecords tracks the consumed Kafka records whose handling wrote nothing to the shard's log. The
// shard's next log record marks them as processed. Otherwise they could be handled again after a recovery,
// and might then have an effect because the entity's state has changed since.
//
// Consecutive offsets are stored as one run (a range). Each Kafka record is added together with an offset
// below which its partition has finished, and the runs below that offset are dropped. Hours of Kafka records
// therefore take only a few runs. The object does no I/O. It is owned by the shard's journal and used only on
// the shard's lane.

#include <cstddef>
#include <vector>

#include "journal/record.hpp"

namespace shoal::engine {

inline constexpr std::size_t position_bytes_max = 64;  // the largest size of one run in a log record

class UnloggedRecords {
 public:
  // Adds a Kafka record that has been handled. Requires: `position` covers only one offset (`before` is 0).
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

}  // namespace shoal::engine
