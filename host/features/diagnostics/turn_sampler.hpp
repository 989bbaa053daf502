#pragma once
// TurnSampler is a sampling profiler for entities. It reads the TurnWatch of some threads from outside, so
// the threads pay nothing, and a thread that hangs is described like any other. The threads are either one
// lane, or the pool of a blocking type.
//
// The class is not thread-safe, and reads no clock.

#include <cstdint>
#include <deque>
#include <vector>

#include "host/engine/counters/turn_watch.hpp"

namespace shoal::control {

class TurnSampler {
 public:
  using Turn = engine::TurnWatch::Snapshot;

  struct RunningTurn {
    Turn turn;
    std::int64_t since_ms = 0;  // when it was first sampled
  };
  struct EntityShare {
    Turn entity;
    double share = 0;  // of one thread's time, 0 to 1
  };
  struct Profile {
    double busy = 0;                    // the average number of threads that were in a turn
    std::vector<EntityShare> entities;  // by descending share
    std::vector<RunningTurn> running;   // as of the last sample, oldest first
    // The blocking reads of the state store, which only a lane makes.
    double store_share = 0;          // of the thread's time, in or between turns
    std::int64_t store_read_us = 0;  // the mean duration of those that have finished
    std::int64_t store_wait_ms = 0;  // the age of the one that was under way at the last sample
  };

  // The watches must outlive the sampler, and there must be at least one. Samples are retained for
  // `window_ms`.
  TurnSampler(std::vector<const engine::TurnWatch*> watches, std::int64_t window_ms);

  void sample(std::int64_t now_ms);
  Profile profile() const;

 private:
  struct Round {
    std::int64_t time_ms = 0;
    std::vector<Turn> turns{};
    // These three are from the first thread's TurnWatch.
    std::int64_t store_since_ns = 0;
    std::int64_t store_ns = 0;
    std::uint64_t store_reads = 0;
  };

  std::vector<const engine::TurnWatch*> watches_;
  std::int64_t window_ms_;
  std::vector<RunningTurn> running_;  // by thread; a turn's number is 0 while the thread has none
  std::deque<Round> rounds_;
  std::int64_t store_wait_since_ms_ = 0;  // when the last round's read was first sampled
};

}  // namespace shoal::control
