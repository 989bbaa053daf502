#pragma once
// ShardWork: how much of its lane's time one shard takes. A batch of records is timed whole. Other turns are
// timed by chance: each with a chance of one in `period`, and then it counts `period` times. The period
// follows from the shard's own turns, so that slow ones are all timed, and quick ones seldom.
//
// Owned by the shard and used only on its lane. No turn is timed before the first `take_ns`, so a host that
// runs alone times none. The chance is seeded: the same turns under the same clock give the same sum.

#include <cstdint>

#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::lanes {

class ShardWork {
 public:
  explicit ShardWork(std::uint64_t seed) : random_state_(seed) {}

  // A turn is about to run. True: it is to run between `begin_sample` and `end_sample`.
  [[gnu::always_inline]] bool is_sampled() { return --turns_to_sample_ == 0; }
  void begin_sample(const LaneClock& clock);
  void end_sample(const LaneClock& clock);
  void add(std::int64_t took_ns) { untaken_ns_ += took_ns; }

  // The work since the last call. The next turn is timed, so that it shows soon when turns have become slow.
  std::uint64_t take_ns();

 private:
  std::uint64_t draw_turns();

  std::uint64_t turns_to_sample_ = UINT64_MAX;
  std::int64_t period_ = 1;
  std::int64_t mean_turn_ns_ = 0;
  std::int64_t sample_began_ns_ = 0;
  std::int64_t untaken_ns_ = 0;
  std::uint64_t random_state_;
};

// What runs while this lives is one turn of the shard.
class MeasuredTurn {
 public:
  MeasuredTurn(ShardWork& work, const LaneClock& clock)
      : work_(work), clock_(clock), is_sampled_(work.is_sampled()) {
    if (is_sampled_) [[unlikely]]
      work_.begin_sample(clock_);
  }
  ~MeasuredTurn() {
    if (is_sampled_) [[unlikely]]
      work_.end_sample(clock_);
  }
  MeasuredTurn(const MeasuredTurn&) = delete;
  MeasuredTurn& operator=(const MeasuredTurn&) = delete;

 private:
  ShardWork& work_;
  const LaneClock& clock_;
  const bool is_sampled_;
};

}  // namespace shoal::lanes
