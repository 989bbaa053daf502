#pragma once
// The encoding of a message's or a record's event time, which the log and the wire share. FORMAT.md specifies
// it.

#include <algorithm>
#include <cstdint>

#include "journal/fields.hpp"

namespace shoal::journal {

// How far timed input is behind the watermark of the partition that it stems from. It is empty for punctual
// input.
class Behind {
 public:
  enum class IfLate : std::uint8_t { refuse, run };

  constexpr Behind() = default;
  constexpr explicit Behind(std::uint64_t bits) : bits_(bits) {}
  // The result is empty unless `time_ms` is below `watermark_ms`. Requires: neither is negative.
  static constexpr Behind of(std::int64_t time_ms, std::int64_t watermark_ms, IfLate if_late) {
    constexpr std::int64_t ms_max = INT64_MAX / 4;
    if (time_ms >= watermark_ms) return {};
    return Behind(static_cast<std::uint64_t>(2 * std::min(watermark_ms - time_ms, ms_max)) +
                  (if_late == IfLate::run ? 1 : 0));
  }

  constexpr bool empty() const { return bits_ == 0; }
  constexpr std::uint64_t bits() const { return bits_; }
  constexpr IfLate if_late() const { return bits_ % 2 == 0 ? IfLate::refuse : IfLate::run; }
  // The watermark by which input of this time is judged, and which it holds until it has run.
  constexpr std::int64_t watermark_ms(std::int64_t time_ms) const {
    return time_ms < 0 ? time_ms
                       : time_ms + std::min(static_cast<std::int64_t>(bits_ / 2), INT64_MAX - time_ms);
  }
  friend constexpr bool operator==(Behind, Behind) = default;

 private:
  std::uint64_t bits_ = 0;
};

inline constexpr std::int64_t behind_marker = INT64_MIN;

template <class Sink>
void put_event_time(Sink& sink, std::int64_t time_ms, Behind behind) {
  if (!behind.empty()) [[unlikely]] {
    put_signed(sink, behind_marker);
    sink.put(behind.bits());
  }
  put_signed(sink, time_ms);
}

// Returns the time. It sets `behind` only if that is not empty.
inline std::int64_t read_event_time(FieldReader& reader, Behind& behind) {
  const std::int64_t first = reader.signed_number();
  if (first != behind_marker) [[likely]]
    return first;
  behind = Behind(reader.number());
  const std::int64_t time_ms = reader.signed_number();
  if (behind.empty() || time_ms < 0) reader.fail();
  return time_ms;
}

}  // namespace shoal::journal
