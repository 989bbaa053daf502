#pragma once
// TurnLease says until when the non-durable shards of a lane may run turns. Such a shard has no log that
// could fence its former host, so the cluster moves it only after that host's lease has expired.
// scheduling.md describes what a lane does meanwhile.
//
// The lease has a deadline on two clocks, because the steady clock stops while a virtual machine is
// suspended. It has expired once either deadline has passed, and is unlimited until it is first set.

#include <atomic>
#include <chrono>
#include <cstdint>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

class TurnLease {
 public:
  // Replaces both deadlines, also with earlier ones. [any-thread]
  void set(Clock::time_point until, std::chrono::system_clock::time_point until_wall) {
    until_wall_ns_ = std::chrono::nanoseconds(until_wall.time_since_epoch()).count();
    until_ns_ = std::chrono::nanoseconds(until.time_since_epoch()).count();
  }

  // `now_ns` is a current reading of the steady clock. [lane]
  bool has_expired(std::int64_t now_ns, const LaneClock& clock) const {
    if (now_ns >= until_ns_) return true;
    const std::int64_t wall_limit_ns = until_wall_ns_;
    return wall_limit_ns != INT64_MAX && clock.wall_ns() >= wall_limit_ns;
  }

 private:
  std::atomic<std::int64_t> until_ns_{INT64_MAX};
  std::atomic<std::int64_t> until_wall_ns_{INT64_MAX};
};

}  // namespace shoal::engine
