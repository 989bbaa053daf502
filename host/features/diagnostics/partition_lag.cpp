#include "host/features/diagnostics/partition_lag.hpp"

#include <algorithm>
#include <cstddef>

namespace shoal::control {

namespace {

// The end offset is probed only once a second, so rates need a longer window than the other evidence.
constexpr std::size_t rate_samples = 2 * evidence_window_ms / lag_sample_interval_ms;
// Until the next probe, the end may lack most of a burst. Its rest must not count as a rate of arrivals.
constexpr std::size_t unsettled_samples = 3;

}  // namespace

void PartitionLag::add(const Sample& sample) {
  now_ms_ = sample.now_ms;
  if (sample.end > (sample.is_end_stale ? arrivals_.end() : -1)) arrivals_.add(sample.end, now_ms_);
  // Another host's progress is not known here. It is assumed to have kept up for as long as it had the shard.
  const bool is_known = sample.next || (sample.is_unserved && next_ >= 0);
  const std::int64_t next = is_known ? sample.next.value_or(next_) : arrivals_.end();
  if (next < next_ || next >= arrivals_.end() || sample.is_paused) recent_.clear();
  next_ = next;
  if (sample.next) arrivals_.forget_before(next_);
  if (sample.record_age_ms) produced_at_ms_ = now_ms_ - *sample.record_age_ms;
  if (arrivals_.has_seen_arrive(next_)) produced_at_ms_.reset();
  if (sample.is_paused) paused_at_ms_ = now_ms_;

  std::int64_t waited_ms = arrivals_.age_ms(next_, now_ms_);
  if (paused_at_ms_) waited_ms = std::min(waited_ms, now_ms_ - *paused_at_ms_);
  if (waited_ms * 2 < threshold_ms_) late_since_ms_.reset();
  if (threshold_ms_ > 0 && waited_ms >= threshold_ms_ && !late_since_ms_)
    late_since_ms_ = now_ms_ - waited_ms;

  if (next_ >= arrivals_.end()) return;
  if (recent_.size() > rate_samples) recent_.erase(recent_.begin());
  recent_.push_back({now_ms_, arrivals_.end(), next_,
                     sample.is_unserved ? engine::Bottleneck::recovery : sample.bottleneck});
}

LagEvidence PartitionLag::evidence() const {
  LagEvidence evidence;
  if (recent_.empty()) return evidence;
  evidence.lag_ms = arrivals_.age_ms(next_, now_ms_);
  evidence.lag_records = arrivals_.end() - next_;
  if (late_since_ms_ && produced_at_ms_)
    evidence.lag_ms = std::max(evidence.lag_ms, now_ms_ - *produced_at_ms_);
  evidence.is_lag_lower_bound = !arrivals_.has_seen_arrive(next_) && !produced_at_ms_;
  const Progress& first = recent_[std::min(unsettled_samples, recent_.size() / 2)];
  if (const double seconds = static_cast<double>(now_ms_ - first.time_ms) / 1'000; seconds > 0) {
    evidence.arrivals_per_second = static_cast<double>(arrivals_.end() - first.end) / seconds;
    evidence.finished_per_second = static_cast<double>(next_ - first.next) / seconds;
  }
  for (const Progress& progress : recent_) {
    if (progress.time_ms > now_ms_ - evidence_window_ms)
      ++evidence.bottlenecks.at(static_cast<std::size_t>(progress.bottleneck));
  }
  return evidence;
}

}  // namespace shoal::control
