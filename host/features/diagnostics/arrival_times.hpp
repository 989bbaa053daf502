#pragma once
// ArrivalTimes remembers when a partition's end offset was seen to pass each offset, and so tells how long a
// record has been waiting. Unlike a record's timestamp, that is known before the record is fetched, and does
// not depend on its producer: neither a replay of old events nor the first record after a quiet night looks
// late.
//
// The memory is bounded, so an age is a lower bound that gets coarser as it grows. The class reads no clock.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace shoal::control {

class ArrivalTimes {
 public:
  static constexpr std::size_t marks_max = 64;

  // Notes the partition's end offset. A lower end than before means that the partition was truncated.
  void add(std::int64_t end, std::int64_t now_ms);
  // Frees what is known only about the offsets below `offset`.
  void forget_before(std::int64_t offset);

  // Returns the last end offset, or -1 before the first `add`.
  std::int64_t end() const { return marks_.empty() ? -1 : marks_.back().end; }
  // Returns 0 for a record that has not arrived.
  std::int64_t age_ms(std::int64_t offset, std::int64_t now_ms) const;
  // False if the record was already there at the oldest observation, and so may be of any age.
  bool has_seen_arrive(std::int64_t offset) const { return marks_.empty() || offset >= marks_.front().end; }

 private:
  struct Mark {
    std::int64_t end = 0;
    std::int64_t time_ms = 0;  // when that end was first seen
  };

  void thin_out(std::int64_t now_ms);

  std::vector<Mark> marks_;  // ascending
};

}  // namespace shoal::control
