#pragma once
// A Promotion is the schedule by which the cluster raises the share of a module's new generation: the
// percentage of the entities that run it.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

namespace shoal::management {

struct Promotion {
  static constexpr std::uint32_t hold_ms_max = 24 * 3'600'000;

  bool is_valid() const {
    return hold_ms <= hold_ms_max && (steps.empty() || (steps.front() > 0 && steps.back() <= 100)) &&
           std::ranges::adjacent_find(steps, std::greater_equal()) == steps.end();
  }
  bool operator==(const Promotion&) const = default;

  std::vector<std::uint32_t> steps{};  // ascending shares; empty if only an operator changes the share
  std::uint32_t hold_ms = 120'000;     // the minimum duration of each step but the last
};

}  // namespace shoal::management
