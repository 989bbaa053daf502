#pragma once
// Converts the result of a message's `event_time()` to milliseconds since the Unix epoch, or -1 for none.

#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <stdexcept>

namespace shoal::detail {

// Whether a count of milliseconds, which would be in the first weeks of 1970, is a Unix time in seconds from
// 2001 to 2096. A whole minute is not, because it may be a date of birth.
constexpr bool is_unix_seconds(std::int64_t time_ms) {
  return time_ms >= 1'000'000'000 && time_ms < 4'000'000'000 && time_ms % 60'000 != 0;
}

// A narrower integer cannot hold milliseconds, and so must be in another unit.
template <std::integral Integer>
  requires(sizeof(Integer) == sizeof(std::int64_t))
std::int64_t message_time_ms(Integer time_ms) {
  if (is_unix_seconds(static_cast<std::int64_t>(time_ms)))
    throw std::range_error("the time seems to be in seconds: return milliseconds, or a time point");
  return static_cast<std::int64_t>(time_ms);
}

template <class Duration>
std::int64_t message_time_ms(std::chrono::sys_time<Duration> time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).time_since_epoch().count();
}

template <class Time>
std::int64_t message_time_ms(const std::optional<Time>& time) {
  return time ? message_time_ms(*time) : -1;
}

}  // namespace shoal::detail
