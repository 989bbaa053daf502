#pragma once
// ShardWork measures how much time a lane spends on one shard. A batch of Kafka records is timed as a whole.
// Other turns (runs of an entity's handler) are sampled with probability 1/`period` and weighted by `period`.
// The period adapts to the duration of the shard's turns, so that slow turns are always timed and fast turns
// rarely.
//
// An instance is owned by the shard and used only on the shard's lane. Sampling starts with the first
// `take_ns`, so a host without a cluster, which never calls it, times no turn. The sampling is seeded, and
// therefore deterministic for the same turns and clock.

#include <cstdint>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

class ShardWork {
 public:
  explicit ShardWork(std::uint64_t seed) : random_state_(seed) {}

  // Call this before each turn. If it returns true, run the turn between `begin_sample` and `end_sample`.
  [[gnu::always_inline]] bool is_sampled() { return --turns_to_sample_ == 0; }
  void begin_sample(const LaneClock& clock);
  void end_sample(const LaneClock& clock);
  void add(std::int64_t took_ns) { untaken_ns_ += took_ns; }

  // Returns the time spent since the last call. The next turn is always timed, to detect a slowdown quickly.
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

// A scope guard that measures one turn of the shard.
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

}  // namespace shoal::engine
