#pragma once
// The clocks of the machine, and the seam through which a lane reads them, once a batch, and waits: a
// simulator has clocks of its own.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>

namespace shoal::lanes {

using Clock = std::chrono::steady_clock;

inline constexpr std::int64_t ns_per_ms = 1'000'000;

inline std::int64_t wall_clock_ns() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

inline std::int64_t steady_ns() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now().time_since_epoch()).count();
}

// Like the steady clock, but it goes on while the machine is suspended.
inline std::int64_t boot_clock_ns() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return (std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec)).count();
}

// One moment on all three clocks. The steady clock misses a suspension of the machine. The boot clock misses
// that of a virtual machine by its hypervisor, which the wall clock shows once it has been set.
struct ClockReading {
  std::int64_t steady_ns = 0;
  std::int64_t boot_ns = 0;
  std::int64_t wall_ns = 0;
};

// Copied freely. `context` is handed to each function, and outlives the lane.
struct LaneClock {
  std::int64_t (*steady)(void* context) = [](void*) { return lanes::steady_ns(); };
  std::int64_t (*wall)(void* context) = [](void*) { return lanes::wall_clock_ns(); };
  // Instead of a sleep in the inbox, which returns before the time is over where something came. Null:
  // sleeps.
  void (*wait)(void* context, std::chrono::milliseconds timeout) = nullptr;
  void* context = nullptr;
  // Null: the steady clock stands in for it, as suits a simulated machine that is never suspended.
  std::int64_t (*boot)(void* context) = nullptr;

  std::int64_t steady_ns() const { return steady(context); }
  std::int64_t wall_ns() const { return wall(context); }
  ClockReading read_all() const {
    const std::int64_t now_ns = steady_ns();
    return {now_ns, boot == nullptr ? now_ns : boot(context), wall_ns()};
  }
  Clock::time_point now() const { return Clock::time_point(std::chrono::nanoseconds(steady_ns())); }
};

}  // namespace shoal::lanes
