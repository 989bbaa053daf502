#include "host/engine/partitions/partition_time.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/turns/record_time.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t future_after_ms = 60'000;
// Each idle advance costs a log record in every shard of the pipeline.
constexpr std::int64_t idle_steps_per_timeout = 4;
constexpr std::int64_t idle_step_ms_max = 15'000;

}  // namespace

PartitionTime::PartitionTime(const SourcePlan& source, std::shared_ptr<PartitionWatermark> watermark,
                             PartitionCounters& counters)
    : rules_(source.time),
      watermark_(std::move(watermark)),
      counters_(counters),
      alignment_(source.ahead_records_max) {}

void PartitionTime::observe(shoal_record& record, const Now& now) {
  stamp_record(record, rules_);
  watermark_->observe(Offset{record.offset});
  if (rules_.kind == config::RecordTime::message) watermark_->note_timestamp(record.timestamp_ms);
  if (record.timing != SHOAL_TIMING_TIMED) return;
  if (record.event_time_ms <= now.wall_ms + future_after_ms) {
    // A message may describe a time after it was written, such as a scheduled departure.
    const std::int64_t reached_ms =
        record.timestamp_ms < 0 ? record.event_time_ms : std::min(record.event_time_ms, record.timestamp_ms);
    watermark_->raise(Offset{record.offset + 1}, reached_ms - rules_.lateness_ms);
  }
  alignment_.add(watermark_->newest_ms());
}

// A record never raises the watermark above its own time, so the watermark after it gives the same verdict.
DeadLetterReason PartitionTime::judge(shoal_record& record, const Now& now) {
  const std::int64_t watermark_ms = std::max(watermark_->newest_ms(), now.shard_watermark_ms);
  if (record.timing == SHOAL_TIMING_TIMED) {
    if (record.event_time_ms > now.wall_ms + future_after_ms) count(counters_.future);
    if (is_record_behind(record, watermark_ms)) count(counters_.late);
    const std::int64_t disorder_ms = watermark_ms + rules_.lateness_ms - record.event_time_ms;
    if (watermark_ms >= 0 && disorder_ms > counters_.disorder_max_ms.load(std::memory_order_relaxed))
      counters_.disorder_max_ms.store(disorder_ms, std::memory_order_relaxed);
  }
  return judge_record(record, rules_, watermark_ms);
}

void PartitionTime::anticipate(Offset position, std::int64_t timestamp_ms, const Now& now) const {
  if (rules_.kind != config::RecordTime::timestamp || timestamp_ms < 0 ||
      timestamp_ms > now.wall_ms + future_after_ms)
    return;
  watermark_->rewind(position);
  watermark_->raise(position, timestamp_ms - rules_.lateness_ms);
}

std::uint32_t PartitionTime::count_tick(std::int64_t pipeline_ms) {
  stalled_ticks_ = std::exchange(pipeline_ms_, pipeline_ms) == pipeline_ms ? stalled_ticks_ + 1 : 0;
  return stalled_ticks_;
}

void PartitionTime::advance_if_idle(std::optional<Offset> finished, std::int64_t lead_ms) {
  if (!rules_.idle_after_ms) return;
  const std::int64_t idle_after_ms = *rules_.idle_after_ms;
  // The time is read first, so the end is at least as recent.
  const std::int64_t probed_ms = counters_.probed_ms;
  const Offset end{finished ? counters_.probed_uncommitted_end.load() : unknown_offset};
  const bool is_idle = idle_.is_idle_at({probed_ms, end}, idle_after_ms) && finished == end;
  counters_.is_idle = is_idle;
  if (rules_.idle_partitions == config::IdlePartitions::exclude) {
    const std::int64_t followed_ms = lead_.follow(probed_ms, lead_ms, idle_after_ms);
    if (is_idle && followed_ms >= 0) watermark_->raise(end, followed_ms);
    return;
  }
  const std::int64_t idle_ms = probed_ms - idle_after_ms - rules_.lateness_ms;
  const std::int64_t step_ms =
      std::clamp<std::int64_t>(idle_after_ms / idle_steps_per_timeout, 1, idle_step_ms_max);
  // Rounding makes all partitions advance together.
  if (is_idle && idle_ms > 0) watermark_->raise(end, idle_ms - idle_ms % step_ms);
}

}  // namespace shoal::engine
