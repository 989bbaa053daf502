#pragma once
// TurnTimes is a sample of the durations of turns. Its mean is geometric, so that a few turns that were
// preempted do not make a module look slow.

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace shoal::base {

struct TurnTimes {
  static constexpr double steps_per_doubling = 16;

  void add(std::int64_t duration_ns) {
    ++count;
    log_sum += static_cast<std::uint64_t>(std::lround(
        steps_per_doubling * std::log2(static_cast<double>(std::max<std::int64_t>(duration_ns, 1)))));
  }
  void add(const TurnTimes& more) {
    count += more.count;
    log_sum += more.log_sum;
  }
  // What was added after this object had the value `earlier`.
  TurnTimes since(const TurnTimes& earlier) const {
    return count < earlier.count || log_sum < earlier.log_sum
               ? *this
               : TurnTimes{count - earlier.count, log_sum - earlier.log_sum};
  }
  // Requires: `count` is not 0.
  double mean_ns() const {
    return std::exp2(static_cast<double>(log_sum) / static_cast<double>(count) / steps_per_doubling);
  }
  bool operator==(const TurnTimes&) const = default;

  std::uint64_t count = 0;
  std::uint64_t log_sum = 0;  // of the durations in ns
};

}  // namespace shoal::base
