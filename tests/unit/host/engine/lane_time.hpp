#pragma once
// Time in tests of lanes that run on their own threads: a clock that a test can stop, and a wait for a tick.

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "host/engine/lane.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {

// The machine's clocks, which a test stops while it does something that must precede a timeout. A lane goes
// on running messages meanwhile, but no more ticks, timers or deadlines become due. Any thread; outlives its
// lanes.
class StoppableClock {
 public:
  LaneClock for_lane() {
    return {[](void* self) { return static_cast<StoppableClock*>(self)->steady_.read(steady_ns()); },
            [](void* self) { return static_cast<StoppableClock*>(self)->wall_.read(wall_clock_ns()); },
            nullptr, this};
  }
  // Stops at the machine's time. Each further call catches up with that, which lets a lane tick once at most.
  void stop() {
    steady_.is_stopped = true;
    wall_.is_stopped = true;
    steady_.advance_to(steady_ns());
    wall_.advance_to(wall_clock_ns());
  }
  // Follows the machine's time again.
  void resume() {
    wall_.is_stopped = false;
    steady_.is_stopped = false;
  }

 private:
  // The time is relaxed, so that reading it hides no race between lanes from the thread sanitizer.
  struct Time {
    std::atomic<bool> is_stopped{false};
    std::atomic<std::int64_t> last_ns{0};

    std::int64_t read(std::int64_t machine_ns) {
      return is_stopped ? last_ns.load(std::memory_order_relaxed) : advance_to(machine_ns);
    }
    std::int64_t advance_to(std::int64_t now_ns) {
      std::int64_t seen_ns = last_ns.load(std::memory_order_relaxed);
      while (seen_ns < now_ns && !last_ns.compare_exchange_weak(seen_ns, now_ns, std::memory_order_relaxed)) {
      }
      return std::max(seen_ns, now_ns);
    }
  };

  Time steady_;
  Time wall_;
};

class TickFlag : public LanePart {
 public:
  explicit TickFlag(std::shared_ptr<std::atomic<bool>> has_ticked) : has_ticked_(std::move(has_ticked)) {}
  void tick() override { *has_ticked_ = true; }

 private:
  std::shared_ptr<std::atomic<bool>> has_ticked_;
};

// Waits for the end of a tick that begins after this call. A lane applies limits and publishes its gauges
// only in ticks.
inline void await_tick(Lane& lane) {
  const auto has_ticked = std::make_shared<std::atomic<bool>>(false);
  lane.put(
      [has_ticked](Lane& self) { self.add_part<TickFlag>({.tick = TickStage::after_gauges}, has_ticked); });
  EXPECT_TRUE(comes_true([&] { return has_ticked->load(); })) << "the lane does not tick";
}

}  // namespace shoal::engine
