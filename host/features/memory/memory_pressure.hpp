#pragma once
// MemoryPressure decides whether entities must be shed (passivated to free memory), and how many. It does no
// I/O.
//
// Pressure begins when usage reaches `shed_percent` of the limit, and ends below `target_percent`. Under
// pressure, `to_shed` is given the number of candidates (entities that could be passivated), and returns how
// many of them must go to reach the target. It assumes that the candidates account for all of the memory in
// use. In fact they use less, so the estimate is low, and the next round passivates more entities.

#include <cstdint>

namespace shoal::control {

class MemoryPressure {
 public:
  struct Options {
    std::uint64_t limit_bytes = 0;
    std::uint32_t shed_percent = 0;  // 0 disables passivation under pressure
    std::uint32_t target_percent = 0;
  };
  enum class Change { none, begins, ends };

  explicit MemoryPressure(const Options& options) : options_(options) {}

  Change update(std::uint64_t used_bytes) {
    const bool was_high = is_high_;
    if (used_bytes >= share(options_.shed_percent)) is_high_ = options_.shed_percent > 0 && used_bytes > 0;
    if (used_bytes < share(options_.target_percent)) is_high_ = false;
    if (was_high == is_high_) return Change::none;
    return is_high_ ? Change::begins : Change::ends;
  }

  bool is_high() const { return is_high_; }
  // True if, at this usage, `update` could report that pressure is high or has just ended.
  bool may_be_high(std::uint64_t used_bytes) const {
    return is_high_ || used_bytes >= share(options_.shed_percent);
  }

  // The result is rounded up. Requires: is_high().
  std::uint64_t to_shed(std::uint64_t used_bytes, std::uint64_t candidates) const {
    const double surplus = static_cast<double>(used_bytes - share(options_.target_percent)) + 1;
    const double part = surplus / static_cast<double>(used_bytes) * static_cast<double>(candidates);
    const auto count = static_cast<std::uint64_t>(part);
    return count < candidates ? count + 1 : candidates;
  }

 private:
  std::uint64_t share(std::uint32_t percent) const { return options_.limit_bytes / 100 * percent; }

  Options options_;
  bool is_high_ = false;
};

}  // namespace shoal::control
