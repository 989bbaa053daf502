#include "host/engine/counters/shard_work.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace shoal::engine {

namespace {

// A sample costs about 100 ns, and one is taken per this much work.
constexpr std::int64_t work_a_sample_ns = 40'000;
constexpr std::int64_t sample_period_max = 1'024;
// Without this cap, a process that is suspended during a sample would report hours of work.
constexpr std::int64_t untimed_ns_max = 10'000 * ns_per_ms;
constexpr std::int64_t samples_in_mean = 8;

}  // namespace

// A clock read takes as long as a fast turn. Two reads measure that overhead, which is then subtracted.
void ShardWork::begin_sample(const LaneClock& clock) {
  const std::int64_t before_ns = clock.steady_ns();
  const std::int64_t after_ns = clock.steady_ns();
  sample_began_ns_ = after_ns + (after_ns - before_ns);
}

void ShardWork::end_sample(const LaneClock& clock) {
  const std::int64_t took_ns = std::max<std::int64_t>(0, clock.steady_ns() - sample_began_ns_);
  add(took_ns + std::min(took_ns * (period_ - 1), untimed_ns_max));
  mean_turn_ns_ += (took_ns - mean_turn_ns_) / samples_in_mean;
  period_ = std::clamp<std::int64_t>(work_a_sample_ns / (mean_turn_ns_ + 1), 1, sample_period_max);
  turns_to_sample_ = draw_turns();
}

std::uint64_t ShardWork::take_ns() {
  period_ = 1;
  turns_to_sample_ = 1;
  return static_cast<std::uint64_t>(std::exchange(untaken_ns_, 0));
}

// The geometric distribution gives each turn the same probability, independently of earlier ones, so the
// samples cannot alias with a pattern in the turns. The generator is Knuth's from MMIX.
std::uint64_t ShardWork::draw_turns() {
  if (period_ == 1) return 1;
  random_state_ = random_state_ * 6'364'136'223'846'793'005U + 1'442'695'040'888'963'407U;
  const double uniform = static_cast<double>((random_state_ >> 11U) + 1) * 0x1p-53;
  return 1 + static_cast<std::uint64_t>(std::log(uniform) / std::log1p(-1 / static_cast<double>(period_)));
}

}  // namespace shoal::engine
