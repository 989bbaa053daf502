#pragma once
// A LetterId identifies a dead letter, and is the same on all copies of it (see ../shard_log/letters.md).

#include <compare>
#include <cstdint>
#include <optional>

namespace shoal::engine {

struct LetterId {
  static constexpr unsigned counter_bits = 44;  // the higher bits of `number` hold the issuer plus 1, or 0

  std::uint64_t series = 0;
  std::uint64_t number = 0;

  // Whether the receiver's log has recorded the letter's creation. The series of such a letter is odd.
  bool is_logged() const { return series % 2 == 1; }
  // The shard whose log has recorded the letter's creation instead, if there is one.
  std::optional<std::uint32_t> issuer() const {
    const auto high = static_cast<std::uint32_t>(number >> counter_bits);
    return high == 0 ? std::nullopt : std::optional(high - 1);
  }
  // The id under which that shard knows the letter. A logged id stays the same.
  LetterId at_issuer() const { return {series | 1U, number % (std::uint64_t{1} << counter_bits)}; }
  // The inverse: the id that `shard` gives its letter if another shard is the receiver.
  LetterId issued_by(std::uint32_t shard) const {
    return {series & ~std::uint64_t{1}, at_issuer().number | ((std::uint64_t{shard} + 1) << counter_bits)};
  }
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

}  // namespace shoal::engine
