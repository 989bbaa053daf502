#pragma once
// IdleCensus is a histogram of the entities' idle times. Under memory pressure, it is used to passivate a
// given number of entities, the longest idle first.
//
// Idle times are measured in IdleSweep's ticks of 100 ms. The histogram's buckets are called classes, and
// there are four for each power of two. Entities within a class are not ordered.

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace shoal::engine {

class IdleCensus {
 public:
  static constexpr std::size_t class_count = 124;

  // Returns the class of an idle time. The result never decreases as `ticks` grows.
  static constexpr std::size_t class_of(std::uint32_t ticks) {
    if (ticks < 4) return ticks;
    const auto log2 = static_cast<std::uint32_t>(std::bit_width(ticks)) - 1;
    return log2 * 4 - 4 + ((ticks >> (log2 - 2)) & 3);
  }
  // Returns the shortest idle time in a class.
  static constexpr std::uint32_t ticks_of(std::size_t number) {
    if (number < 4) return static_cast<std::uint32_t>(number);
    const auto log2 = static_cast<std::uint32_t>(number / 4 + 1);
    return (4 + static_cast<std::uint32_t>(number % 4)) << (log2 - 2);
  }

  void add(std::uint32_t ticks) { ++counts_[class_of(ticks)]; }
  std::uint64_t in_class(std::size_t number) const { return counts_[number]; }
  std::uint64_t total() const {
    std::uint64_t sum = 0;
    for (const std::uint64_t count : counts_) sum += count;
    return sum;
  }

 private:
  std::array<std::uint64_t, class_count> counts_{};
};

// The command for one lane: passivate all entities that have been idle for at least `all_from_ticks`, and up
// to `some_max` of the entities that have been idle for at least `some_from_ticks`.
struct ShedCommand {
  std::uint32_t now_tick = 0;  // idle times are measured up to this tick
  std::uint32_t all_from_ticks = UINT32_MAX;
  std::uint32_t some_from_ticks = UINT32_MAX;
  std::uint64_t some_max = 0;
};

// Returns one command per lane. Together, the commands passivate `wanted` entities, or all entities if there
// are fewer.
inline std::vector<ShedCommand> divide_shedding(std::span<const IdleCensus> lanes, std::uint64_t wanted,
                                                std::uint32_t now_tick) {
  std::uint64_t total = 0;
  for (const IdleCensus& lane : lanes) total += lane.total();
  wanted = std::min(wanted, total);
  std::size_t number = IdleCensus::class_count;
  std::uint64_t older = 0;  // the number of entities in older classes
  std::uint64_t in_class = 0;
  while (number > 0 && older + in_class < wanted) {
    older += in_class;
    in_class = 0;
    --number;
    for (const IdleCensus& lane : lanes) in_class += lane.in_class(number);
  }
  std::vector<ShedCommand> commands(lanes.size(), ShedCommand{now_tick});
  if (in_class == 0) return commands;
  // Divides the last class among the lanes. Rounding the running total makes the shares add up exactly.
  const double share = static_cast<double>(wanted - older) / static_cast<double>(in_class);
  std::uint64_t lanes_before = 0;
  std::uint64_t assigned_before = 0;
  for (std::size_t i = 0; i < lanes.size(); ++i) {
    commands[i].some_from_ticks = IdleCensus::ticks_of(number);
    if (number + 1 < IdleCensus::class_count) commands[i].all_from_ticks = IdleCensus::ticks_of(number + 1);
    lanes_before += lanes[i].in_class(number);
    const auto assigned = static_cast<std::uint64_t>(std::llround(share * static_cast<double>(lanes_before)));
    commands[i].some_max = assigned - assigned_before;
    assigned_before = assigned;
  }
  return commands;
}

}  // namespace shoal::engine
