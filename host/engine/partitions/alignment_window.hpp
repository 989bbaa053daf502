#pragma once
// AlignmentWindow samples a partition's watermark over its most recent records, in constant memory. If even
// the oldest sample is above the pipeline's watermark, the partition is a whole window of records ahead.
//
// The class is not thread-safe.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace shoal::engine {

class AlignmentWindow {
 public:
  // Requires: `records` is positive.
  explicit AlignmentWindow(std::uint64_t records)
      : samples_(std::min(records, samples_max), INT64_MIN), stride_(records / samples_.size()) {}

  // Counts a record, after which the partition has this watermark.
  void add(std::int64_t watermark_ms) {
    if (++unsampled_ < stride_) return;
    unsampled_ = 0;
    samples_[oldest_] = watermark_ms;
    oldest_ = (oldest_ + 1) % samples_.size();
  }
  // These return the watermark as it was a whole window, a quarter or a 25th of one ago, or INT64_MIN until
  // there have been enough records.
  std::int64_t oldest_ms() const { return part_ago_ms(1); }
  std::int64_t recent_ms() const { return part_ago_ms(4); }
  std::int64_t narrow_ms() const { return part_ago_ms(25); }

 private:
  static constexpr std::uint64_t samples_max = 200;

  std::int64_t part_ago_ms(std::size_t parts) const {
    return samples_[(oldest_ + samples_.size() * (parts - 1) / parts) % samples_.size()];
  }

  std::vector<std::int64_t> samples_;  // a ring buffer
  std::uint64_t stride_;
  std::uint64_t unsampled_ = 0;
  std::size_t oldest_ = 0;
};

}  // namespace shoal::engine
