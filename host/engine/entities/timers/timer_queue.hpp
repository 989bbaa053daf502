#pragma once
// TimerQueue holds the timers of one lane, earliest first.
//
// The queue is an indexed 4-ary heap: add, cancel and pop take O(log n), and do not allocate once the queue
// has reached its peak size. Timers with equal due times fire in the order in which they were added. A queue
// that holds `most` timers refuses further timers. Due times are steady-clock nanoseconds, and the class
// reads no clock itself. Only the owning lane uses the object.

#include <cstdint>
#include <optional>

#include "host/base/chunked_array.hpp"
#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

// Identifies a timer. `sequence` is never reused, and `slot` is the timer's index in the queue's `slots_`. A
// default-constructed id matches no timer.
struct TimerId {
  std::uint64_t sequence = 0;
  std::uint32_t slot = 0;
  friend bool operator==(const TimerId&, const TimerId&) = default;
};

// Returned to the timer's owner when the timer is due.
struct TimerPayload {
  EntityRef owner;                // if its incarnation is 0, no entity owns the timer
  std::uint64_t owner_timer = 0;  // the owner's own id for the timer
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

  // The sort keys are stored in the heap itself, so that sifting touches nothing else but Slot::position.
  struct Node {
    std::int64_t due_ns;
    std::uint64_t sequence;
    std::uint32_t slot;
  };
  struct Slot {
    TimerPayload payload;
    std::uint64_t sequence;  // 0 if the slot is free
    std::uint32_t position;  // the timer's index in the heap; in a free slot, the index of the next free slot
  };

  static bool before(const Node& a, const Node& b) {
    return a.due_ns != b.due_ns ? a.due_ns < b.due_ns : a.sequence < b.sequence;
  }
  std::uint32_t take_slot();
  void put(std::uint32_t position, const Node& node);
  void sift_up(std::uint32_t position, const Node& node);
  void sift_down(std::uint32_t position, const Node& node);
  void remove(std::uint32_t position);

  ChunkedArray<Node> heap_;
  ChunkedArray<Slot> slots_;
  std::uint32_t free_slot_ = no_slot;
  std::uint32_t timers_max_;
  std::uint64_t next_sequence_ = 1;
};

}  // namespace shoal::engine
