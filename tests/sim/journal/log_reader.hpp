#pragma once
// LogReader holds what a process has read ahead of one shard. It tells the oracle about each record, which
// every later owner must then recover.

#include <cstdint>
#include <string_view>
#include <utility>

#include "journal/log_follower.hpp"
#include "tests/sim/journal/light_marks.hpp"
#include "tests/sim/journal/log_oracle.hpp"

namespace shoal::sim {

class LogReader {
 public:
  explicit LogReader(LightMark start = {}) : start_(std::move(start)), read_(start_.read) {}

  // Adds the light checkpoints to `marks`. Requires: the result has no problem.
  void take(const journal::Followed& followed, LogOracle& oracle, LightMarks& marks);
  const LightMark& start() const { return start_; }
  const ReadTexts& read() const { return read_; }

 private:
  LightMark start_;
  ReadTexts read_;
};

}  // namespace shoal::sim
