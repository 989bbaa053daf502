#include "host/features/diagnostics/slow_commits.hpp"

#include <utility>

namespace shoal::control {

// The delay must be seen to grow. A single high value is also left by a process that was frozen, and a
// constant one by a lane that hangs.
void SlowCommits::add(const Sample& sample) {
  const std::lock_guard lock(mutex_);
  const std::int64_t previous_ms = std::exchange(delays_ms_[sample.lane.value], sample.delay_ms);
  if (sample.queued_ms >= queued_threshold_ms && sample.delay_ms < sample.queued_ms / 2)
    last_queued_ = sample;
  if (previous_ms < threshold_ms || sample.delay_ms <= previous_ms) return;
  last_seen_ms_ = sample.now_ms;
  if (!slowest_ || sample.delay_ms >= slowest_->delay_ms || sample.now_ms - slowest_->now_ms >= retention_ms)
    slowest_ = sample;
}

std::optional<SlowCommits::Delay> SlowCommits::recent(std::int64_t now_ms) const {
  const std::lock_guard lock(mutex_);
  if (slowest_ && now_ms - last_seen_ms_ < retention_ms) return Delay{slowest_->delay_ms};
  if (last_queued_ && now_ms - last_queued_->now_ms < retention_ms)
    return Delay{last_queued_->queued_ms, true};
  return std::nullopt;
}

}  // namespace shoal::control
