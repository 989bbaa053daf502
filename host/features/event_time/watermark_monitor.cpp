#include "host/features/event_time/watermark_monitor.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"
#include "host/features/event_time/watermark_holds.hpp"
#include "host/features/event_time/watermark_issues.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

constexpr std::int64_t bad_time_warning_ms = 60'000;  // how long a record with a bad time is reported

management::SourceTimeStatus time_status_of(const WatermarkRound& round, const config::Source& source) {
  management::SourceTimeStatus status{source.name, source.type, source.time.lateness_ms,
                                      source.time.idle_after_ms};
  for (const LagMonitor::PartitionReport& report : round.partitions) {
    if (report.source != source.name) continue;
    const lanes::PartitionCounters& counters = *report.counters;
    status.disorder_max_ms = std::max(status.disorder_max_ms, counters.disorder_max_ms.load());
    status.late_total += counters.late;
    status.no_time_total += counters.no_time;
    status.future_total += counters.future;
    if (counters.is_idle) ++status.idle_partitions;
    if (report.is_read_here && counters.blocker == lanes::Blocker::aligned) ++status.aligned_partitions;
  }
  return status;
}

void check_bad_times(WatermarkRound& round, const config::Source& source,
                     const management::SourceTimeStatus& status) {
  const auto warn_if_recent = [&](std::uint64_t total, management::HealthIssue issue) {
    const WatermarkRound::Change change =
        round.follow(source.name + " " + issue.code, static_cast<std::int64_t>(total));
    if (total > 0 && round.now_ms - change.at_ms < bad_time_warning_ms)
      round.findings.warnings.push_back(std::move(issue));
  };
  if (source.time.late_records != config::LateRecords::run)
    warn_if_recent(status.late_total, late_records_issue(status));
  warn_if_recent(status.no_time_total, no_time_records_issue(status));
  warn_if_recent(status.future_total, future_records_issue(status));
}

// If all times are in seconds, no record is late and the watermark advances, but it stays in 1970.
void check_timestamp_unit(WatermarkRound& round, const config::Source& source) {
  const std::chrono::milliseconds unix_now(process::unix_ms());
  for (const LagMonitor::PartitionReport& report : round.partitions) {
    if (report.source != source.name || !report.is_read_here) continue;
    const std::int64_t timestamp = report.counters->last_timestamp;
    const std::int64_t watermark_ms = report.counters->watermark_ms;
    const std::int64_t time = is_in_seconds(timestamp, unix_now) ? timestamp : watermark_ms;
    if (!is_in_seconds(time, unix_now)) continue;
    const std::string partition = fmt::format("{}/{}", report.topic, report.partition);
    return round.findings.warnings.push_back(timestamps_in_seconds_issue(source, partition, time));
  }
}

// The host of a silent partition cannot know that it has stopped partitions on other hosts.
void check_alignment(WatermarkRound& round, WatermarkHolds& holds, const config::Source& source,
                     std::int64_t paused_ms) {
  const config::Pipeline pipeline = config::pipeline_of(round.config, source.type);
  std::int64_t idle_after_ms = 0;
  for (const config::Source& other : round.config.sources) {
    if (std::ranges::binary_search(pipeline.sources, other.name))
      idle_after_ms = std::max(idle_after_ms, other.time.idle_after_ms.value_or(0));
  }
  management::WatermarkStatus slowest = holds.examine(source.type);
  for (const std::string& name : pipeline.types) {
    if (auto type = holds.examine(name); type.watermark_ms < slowest.watermark_ms) slowest = std::move(type);
  }
  if (slowest.held_by && slowest.held_by->state == management::WatermarkHold::State::stuck)
    return;  // reported
  if (std::min(paused_ms, slowest.unchanged_ms) > idle_after_ms + 2 * round.timeout_ms())
    round.findings.check.add(management::Severity::unhealthy, alignment_stuck_issue(source, slowest));
}

void examine_source(WatermarkRound& round, WatermarkHolds& holds, const config::Source& source) {
  management::SourceTimeStatus status = time_status_of(round, source);
  check_bad_times(round, source, status);
  check_timestamp_unit(round, source);
  const WatermarkRound::Change aligned =
      round.follow(source.name + " aligned", status.aligned_partitions > 0 ? 1 : 0);
  if (aligned.value > 0) check_alignment(round, holds, source, round.now_ms - aligned.at_ms);
  round.findings.status.sources.push_back(std::move(status));
}

}  // namespace

void WatermarkMonitor::poll(const host_sharding::ShardingView* view, std::int64_t now_ms) {
  if (now_ms < due_ms_) return;
  due_ms_ = now_ms + lag_sample_interval_ms;
  const auto current = options_.config->get();
  const auto partitions = options_.lag->partitions();
  WatermarkRound round{.config = *current,
                       .partitions = *partitions,
                       .view = view,
                       .now_ms = now_ms,
                       .earlier = std::move(history_)};
  WatermarkHolds holds({*options_.lanes, *options_.types, *options_.dead_letters}, round);
  for (const config::EntityType& type : current->types) {
    if (config::is_timed(*current, type.name)) holds.examine(type.name);
  }
  for (const config::Source& source : current->sources) {
    if (source.time.is_on()) examine_source(round, holds, source);
  }
  history_ = std::move(round.history);
  const std::lock_guard lock(mutex_);
  findings_ = std::move(round.findings);
}

management::EventTimeStatus WatermarkMonitor::status() const {
  const std::lock_guard lock(mutex_);
  return findings_.status;
}

management::Check WatermarkMonitor::check() const {
  const std::lock_guard lock(mutex_);
  return findings_.check;
}

void WatermarkMonitor::add_warnings(std::vector<management::HealthIssue>& issues) const {
  const std::lock_guard lock(mutex_);
  issues.insert(issues.end(), findings_.warnings.begin(), findings_.warnings.end());
}

}  // namespace shoal::control
