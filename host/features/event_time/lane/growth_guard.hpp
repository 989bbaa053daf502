#pragma once
// GrowthGuard delays watermarks until Kafka has confirmed that their topics have no new partitions. Otherwise
// the known partitions could overtake records that have already been written to a new one.
//
// The class reads no clock, and is not thread-safe.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace shoal::engine {

class GrowthGuard {
 public:
  // Both are on the steady clock.
  struct Times {
    std::int64_t now_ns = 0;
    std::int64_t counted_ns = 0;  // see SourceOutline::counted_ns
  };

  // Lowers each watermark to what it was before the last count. Returns true if another count must be
  // requested. Requires: the watermarks cover all partitions that this count has found.
  bool limit(std::span<std::int64_t> watermarks_ms, const Times& times) {
    if (times.counted_ns > times.now_ns) return false;
    confirmed_.resize(watermarks_ms.size(), -1);
    awaited_.resize(watermarks_ms.size(), -1);
    // A new partition or a reset lowers a watermark.
    for (std::size_t i = 0; i < watermarks_ms.size(); ++i) {
      awaited_[i] = std::min(awaited_[i], watermarks_ms[i]);
      confirmed_[i] = times.counted_ns > asked_ns_ ? awaited_[i] : std::min(confirmed_[i], awaited_[i]);
    }
    const bool asks = awaited_ == confirmed_ && !std::ranges::equal(watermarks_ms, confirmed_);
    if (asks) {
      std::ranges::copy(watermarks_ms, awaited_.begin());
      asked_ns_ = times.now_ns;
    }
    std::ranges::copy(confirmed_, watermarks_ms.begin());
    return asks;
  }

 private:
  std::vector<std::int64_t> confirmed_;
  std::vector<std::int64_t> awaited_;  // the watermarks at `asked_ns_`
  std::int64_t asked_ns_ = 0;
};

}  // namespace shoal::engine
