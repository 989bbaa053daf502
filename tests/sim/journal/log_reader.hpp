#pragma once
// LogReader holds what a process has read ahead of one shard. It tells the oracle about each record, which
// every later owner must then recover.

#include <cstdint>
#include <string_view>

#include "journal/log_follower.hpp"
#include "tests/sim/journal/log_oracle.hpp"

namespace shoal::sim {

class LogReader {
 public:
  // Requires: the result has no problem.
  void take(const journal::Followed& followed, LogOracle& oracle);
  const ReadTexts& read() const { return read_; }

 private:
  ReadTexts read_;
};

}  // namespace shoal::sim
