#pragma once
// This file provides the machine's clocks, and LaneClock, the interface through which a lane waits and reads
// the clocks, once per batch. A simulator substitutes its own clocks.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>

namespace shoal::engine {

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

// Like the steady clock, but it keeps running while the machine is suspended.
inline std::int64_t boot_clock_ns() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return (std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec)).count();
}

// One instant on all three clocks. The steady clock stops while the machine is suspended. The boot clock
// stops while a hypervisor has suspended the virtual machine, but the wall clock reveals such a gap once it
// is synchronized.
struct ClockReading {
  std::int64_t steady_ns = 0;
  std::int64_t boot_ns = 0;
  std::int64_t wall_ns = 0;
};

// A LaneClock can be copied. `context` is passed to each function, and must outlive the lane.
struct LaneClock {
  std::int64_t (*steady)(void* context) = [](void*) { return engine::steady_ns(); };
  std::int64_t (*wall)(void* context) = [](void*) { return engine::wall_clock_ns(); };
  // If set, the lane calls this function instead of sleeping in its inbox. The function must return early if
  // work arrives.
  void (*wait)(void* context, std::chrono::milliseconds timeout) = nullptr;
  void* context = nullptr;
  // If null, the steady clock is used, which suits a simulated machine that is never suspended.
  std::int64_t (*boot)(void* context) = nullptr;

  std::int64_t steady_ns() const { return steady(context); }
  std::int64_t wall_ns() const { return wall(context); }
  ClockReading read_all() const {
    const std::int64_t now_ns = steady_ns();
    return {now_ns, boot == nullptr ? now_ns : boot(context), wall_ns()};
  }
  Clock::time_point now() const { return Clock::time_point(std::chrono::nanoseconds(steady_ns())); }
};

}  // namespace shoal::engine
