#pragma once
// The clocks of the machine in milliseconds, as the pure parts are given them. [any-thread]

#include <chrono>
#include <cstdint>

namespace shoal::process {

template <class Clock>
std::int64_t clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now().time_since_epoch()).count();
}

// Never goes back.
inline std::int64_t steady_ms() { return clock_ms<std::chrono::steady_clock>(); }
// Since 1970.
inline std::int64_t unix_ms() { return clock_ms<std::chrono::system_clock>(); }

}  // namespace shoal::process
