#pragma once
// ExpiryClock says which entities are old enough to expire. Changes are stamped with the wall clock, which
// may be stepped, and an erasure cannot be undone. The class therefore uses the earliest setting that the
// wall clock has had during the last one to two expiry periods, as measured by the steady clock. A step in
// either direction can then delay an erasure, but never cause an early one.
//
// The class is not thread-safe.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace shoal::engine {

class ExpiryClock {
 public:
  explicit ExpiryClock(std::chrono::nanoseconds erase_after) : period_ns_(erase_after.count()) {}

  // Returns a Unix time that is not later than `wall_ns`. Call it with each setting of the wall clock that
  // has stamped a change.
  std::int64_t read_ns(std::int64_t steady_ns, std::int64_t wall_ns) {
    if (steady_ns >= period_end_ns_) {
      previous_offset_ns_ = std::exchange(offset_ns_, INT64_MAX);
      period_end_ns_ = steady_ns + period_ns_;
    }
    offset_ns_ = std::min(offset_ns_, wall_ns - steady_ns);
    return steady_ns + std::min(offset_ns_, previous_offset_ns_);
  }

 private:
  std::int64_t period_ns_;
  std::int64_t period_end_ns_ = INT64_MIN;
  // The least difference between the wall clock and the steady clock, in this period and in the previous one.
  std::int64_t offset_ns_ = INT64_MAX;
  std::int64_t previous_offset_ns_ = INT64_MAX;
};

}  // namespace shoal::engine
