#pragma once
// TimerQueue: the timers of one lane, earliest first.
//
// Pure: due times are steady nanoseconds. Owned and used by one lane. It is an indexed 4-ary heap: add,
// cancel and pop take O(log n), and do not allocate once the queue has reached its peak size. Timers with
// equal due times fire in the order in which they were added. A queue that holds `most` timers refuses
// further ones.

#include <cstdint>
#include <optional>
#include <vector>

#include "host/lanes/messages/entity_ref.hpp"

namespace shoal::lanes {

// Identifies a timer. The sequence is never reused, and the slot locates it. The default value matches none.
struct TimerId {
  std::uint64_t sequence = 0;
  std::uint32_t slot = 0;
  friend bool operator==(const TimerId&, const TimerId&) = default;
};

// Returned to the timer's owner when the timer is due.
struct TimerPayload {
  EntityRef owner;                // incarnation 0: no entity
  std::uint64_t owner_timer = 0;  // the owner's number for the timer
};

class TimerQueue {
 public:
  struct Due {
    TimerId id;
    std::int64_t due_ns;
    TimerPayload payload;
  };

  // Requires: `most` > 0.
  explicit TimerQueue(std::uint32_t most);

  // Returns nullopt if the queue is full.
  std::optional<TimerId> add(std::int64_t due_ns, const TimerPayload& payload);

  // Returns false if the timer has fired, was cancelled or never existed.
  bool cancel(TimerId id);

  // Removes and returns the earliest timer if it is due.
  std::optional<Due> pop_due(std::int64_t now_ns);

  // Returns the earliest due time, or nullopt if the queue is empty.
  std::optional<std::int64_t> next_due_ns() const;

  std::uint32_t size() const { return static_cast<std::uint32_t>(heap_.size()); }

 private:
  static constexpr std::uint32_t no_slot = UINT32_MAX;

  // The keys are stored in the heap itself, so that sifting touches only a slot's position besides.
  struct Node {
    std::int64_t due_ns;
    std::uint64_t sequence;
    std::uint32_t slot;
  };
  struct Slot {
    TimerPayload payload;
    std::uint64_t sequence;  // 0: free
    std::uint32_t position;  // in the heap; for a free slot, the next free one
  };

  static bool before(const Node& a, const Node& b) {
    return a.due_ns != b.due_ns ? a.due_ns < b.due_ns : a.sequence < b.sequence;
  }
  std::uint32_t take_slot();
  void put(std::uint32_t position, const Node& node);
  void sift_up(std::uint32_t position, const Node& node);
  void sift_down(std::uint32_t position, const Node& node);
  void remove(std::uint32_t position);

  std::vector<Node> heap_;
  std::vector<Slot> slots_;
  std::uint32_t free_slot_ = no_slot;
  std::uint32_t timers_max_;
  std::uint64_t next_sequence_ = 1;
};

}  // namespace shoal::lanes
