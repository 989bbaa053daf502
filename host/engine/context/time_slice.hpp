#pragma once
// TimeSlice limits how long a lane runs one kind of work before it turns to the others.
//
// Reading the clock takes as long as a fast turn, so only some turns are followed by a reading: every 32nd,
// each one during which something arrived in the inbox, and all of them for a while after a slow turn. [lane]

#include <cstdint>

#include "host/engine/messages/inbox.hpp"
#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

class TimeSlice {
 public:
  static constexpr std::int64_t length_ns = 4 * ns_per_ms;
  static constexpr std::int64_t slow_turn_ns = ns_per_ms;
  static constexpr std::uint32_t turns_per_reading = 32;

  // `clock` and `inbox` must outlive this object.
  TimeSlice(const LaneClock& clock, Inbox& inbox) : clock_(clock), inbox_(inbox) {}

  // Passes a reading that was taken just before a turn.
  void set_time(std::int64_t now_ns) { now_ns_ = now_ns; }
  // Starts a slice at the latest reading.
  void begin() { until_ns_ = now_ns_ + length_ns; }
  // Whether the slice was over at the latest reading.
  bool is_over() const { return now_ns_ >= until_ns_; }

  // Call this after each turn. Returns true if it has read the clock.
  [[gnu::always_inline]] bool count_turn() {
    if (--turns_to_reading_ > 0 && !inbox_.has_arrival()) [[likely]]
      return false;
    read_clock();
    return true;
  }
  // Counts a turn, and returns whether the slice has ended with it.
  [[gnu::always_inline]] bool ends_with_turn() { return count_turn() && is_over(); }

  // Whether the turns between the last two readings were slow.
  bool was_slow() const { return timed_turns_left_ == timed_turns; }
  bool times_each_turn() const { return timed_turns_left_ > 0; }

 private:
  static constexpr std::uint32_t timed_turns = 1'024;  // their readings cost about 3 % of `slow_turn_ns`

  void read_clock() {
    inbox_.clear_arrival();
    const std::int64_t before_ns = now_ns_;
    now_ns_ = clock_.steady_ns();
    if (times_each_turn()) --timed_turns_left_;
    if (now_ns_ - before_ns >= slow_turn_ns) timed_turns_left_ = timed_turns;
    turns_to_reading_ = times_each_turn() ? 1 : turns_per_reading;
  }

  const LaneClock& clock_;
  Inbox& inbox_;
  std::int64_t now_ns_ = 0;
  std::int64_t until_ns_ = 0;
  std::uint32_t turns_to_reading_ = 1;
  std::uint32_t timed_turns_left_ = 0;
};

}  // namespace shoal::engine
