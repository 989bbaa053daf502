#pragma once
// A LetterId identifies a dead letter, and is the same on all copies of it (see ../durable/letters.md).

#include <compare>
#include <cstdint>

namespace shoal::lanes {

struct LetterId {
  std::uint64_t series = 0;
  std::uint64_t number = 0;

  // Whether the receiver's log has recorded the letter's creation. The series of such a letter is odd.
  bool is_logged() const { return series % 2 == 1; }
  // An id that is not logged may name an era in the upper half of its number. 0 means that it names none.
  std::uint64_t era() const { return is_logged() ? 0 : number >> 32U; }
  LetterId in_era(std::uint64_t value) const { return {series, number | (value << 32U)}; }
  friend constexpr auto operator<=>(const LetterId&, const LetterId&) = default;
};

// Sorts the dead letters of one receiver by when they first failed.
struct LetterOrder {
  std::uint64_t step = 0;  // a sequence number of the shard's log or, without a log, the Unix time in ns
  std::uint64_t index = 0;

  friend constexpr auto operator<=>(const LetterOrder&, const LetterOrder&) = default;
};

struct LetterStamp {
  LetterId id;
  LetterOrder order;
};

}  // namespace shoal::lanes
