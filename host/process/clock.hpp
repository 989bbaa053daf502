#pragma once
// The system clocks in milliseconds, the form in which pure components receive time. [any-thread]

#include <chrono>
#include <cstdint>

namespace shoal::process {

template <class Clock>
std::int64_t clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now().time_since_epoch()).count();
}

// Monotonic.
inline std::int64_t steady_ms() { return clock_ms<std::chrono::steady_clock>(); }
// Since 1970.
inline std::int64_t unix_ms() { return clock_ms<std::chrono::system_clock>(); }

}  // namespace shoal::process
