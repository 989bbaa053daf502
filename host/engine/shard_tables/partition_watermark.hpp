#pragma once
// PartitionWatermark is a Kafka partition's watermark as a function of the offset. Records finish out of
// order, and a recovery continues at the oldest unfinished one, so the log needs the watermark at that offset
// instead of the newest. See ../partition_watermarks.md.
//
// The object has at most one step for each record in flight. It does no I/O. [lane]

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::engine {

class PartitionWatermark {
 public:
  PartitionWatermark(Offset start, std::int64_t watermark_ms) { restart(start, watermark_ms); }

  // The watermark after the newest record.
  std::int64_t newest_ms() const { return steps_.back().watermark_ms; }
  // The watermark by which the record at `offset` is judged. A finished offset counts as `finished_below`.
  std::int64_t at_ms(Offset offset) const { return step_at(offset)->watermark_ms; }
  Offset finished_below() const { return finished_below_; }
  // The newest Kafka timestamp of the records so far, if the watermark does not follow from those.
  std::int64_t timestamp_ms() const { return timestamp_ms_; }
  void note_timestamp(std::int64_t timestamp_ms) { timestamp_ms_ = std::max(timestamp_ms_, timestamp_ms); }

  // After a recovery, the records from `first` up to `end` are read again, although some have finished.
  void expect_replay(Offset first, Offset end) { replay_ = {first, end}; }
  // The first record of the replay that has not been observed, if it is below `low`.
  std::optional<Offset> unobserved_below(Offset low) const {
    const Offset first = std::max(replay_.first, finished_below_);
    return first < std::min(low, replay_.end) ? std::optional(first) : std::nullopt;
  }
  // Call it before the record raises the watermark.
  void observe(Offset offset) {
    rewind(offset);
    replay_.first = Offset{offset.value + 1};
  }

  // Undoes the records from `offset` on, if there are any, because they are consumed again.
  void rewind(Offset offset) {
    while (steps_.back().from > offset && steps_.size() > 1) steps_.pop_back();
  }
  // Raises the watermark for the records from `from` on. Requires: no later record has raised it.
  void raise(Offset from, std::int64_t watermark_ms) {
    if (watermark_ms > newest_ms()) steps_.push_back({from, watermark_ms});
  }
  // Notes that all records below `offset` have finished.
  void finish_below(Offset offset) {
    finished_below_ = std::max(finished_below_, offset);
    steps_.erase(steps_.begin(), step_at(finished_below_));
  }
  void restart(Offset start, std::int64_t watermark_ms) {
    steps_.assign(1, {start, watermark_ms});
    finished_below_ = start;
    replay_ = {};
  }

 private:
  struct Step {
    Offset from;
    std::int64_t watermark_ms;
  };

  struct Replay {
    Offset first{0};
    Offset end{0};
  };

  std::vector<Step>::const_iterator step_at(Offset offset) const {
    return std::ranges::upper_bound(steps_.begin() + 1, steps_.end(), offset, {}, &Step::from) - 1;
  }

  std::vector<Step> steps_;  // in ascending order, and never empty
  Offset finished_below_;
  Replay replay_;
  std::int64_t timestamp_ms_ = -1;
};

}  // namespace shoal::engine
