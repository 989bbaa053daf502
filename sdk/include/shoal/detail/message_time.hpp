#pragma once
// Converts the result of a message's `event_time()` to milliseconds since the Unix epoch, or -1 for none.

#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>

namespace shoal::detail {

// A narrower integer cannot hold milliseconds, and so must be in another unit.
template <std::integral Integer>
  requires(sizeof(Integer) == sizeof(std::int64_t))
std::int64_t message_time_ms(Integer time_ms) {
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
