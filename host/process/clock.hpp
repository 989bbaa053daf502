#pragma once
// These functions read the system clocks in milliseconds. That is the form in which components without a
// clock of their own receive the time. [any-thread]

#include <chrono>
#include <cstdint>

namespace shoal::process {

template <class Clock>
std::int64_t clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now().time_since_epoch()).count();
}

// Reads the monotonic clock.
inline std::int64_t steady_ms() { return clock_ms<std::chrono::steady_clock>(); }
// Reads the wall clock, as the time since 1970.
inline std::int64_t unix_ms() { return clock_ms<std::chrono::system_clock>(); }

}  // namespace shoal::process
