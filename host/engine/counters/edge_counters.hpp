#pragma once
// EdgeCounters counts what the entities of one type on one lane have sent, by destination. These are the
// edges of the dashboard's pipeline. The size is fixed, so counting never allocates or locks.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace shoal::engine {

class DestinationCounts {
 public:
  // Further destinations are not counted.
  static constexpr std::size_t destinations_max = 64;

  // A type has few destinations, so a linear search is fastest. [lane]
  void add(std::uint32_t destination) {
    for (Slot& slot : slots_) {
      const std::uint64_t count = slot.count.load(std::memory_order_relaxed);
      if (count == 0) slot.destination = destination;
      if (slot.destination == destination) return slot.count.store(count + 1, std::memory_order_release);
    }
  }

  // Calls `visit(destination, count)` for each destination. [any-thread]
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Slot& slot : slots_) {
      const std::uint64_t count = slot.count.load(std::memory_order_acquire);
      if (count == 0) return;
      visit(slot.destination, count);
    }
  }

 private:
  struct Slot {
    std::uint32_t destination = 0;  // constant once the count is above 0
    std::atomic<std::uint64_t> count{0};
  };

  std::array<Slot, destinations_max> slots_{};
};

struct EdgeCounters {
  DestinationCounts messages;  // tells and asks, by the receiver's TypeNumber
  DestinationCounts records;   // Kafka records, by OutputIndex
};

}  // namespace shoal::engine
