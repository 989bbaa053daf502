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
    const engine::PartitionCounters& counters = *report.counters;
    status.disorder_max_ms = std::max(status.disorder_max_ms, counters.disorder_max_ms.load());
    status.late_total += counters.late;
    status.no_time_total += counters.no_time;
    status.future_total += counters.future;
    if (counters.is_idle) ++status.idle_partitions;
    if (report.is_read_here && counters.blocker == engine::Blocker::aligned) ++status.aligned_partitions;
  }
  return status;
}

void warn_if_recent(WatermarkRound& round, const std::string& subject, std::uint64_t total,
                    management::HealthIssue issue) {
  const WatermarkRound::Change change =
      round.follow(subject + " " + issue.code, static_cast<std::int64_t>(total));
  if (total > 0 && round.now_ms - change.at_ms < bad_time_warning_ms)
    round.findings.warnings.push_back(std::move(issue));
}

// Input turns out to be late in its turn, which may be in a later stage, or on another host than its
// partition.
void check_late_input(WatermarkRound& round, const engine::OpenType& type) {
  std::uint64_t total = 0;
  for (const auto& of_lane : type.counters)
    total += of_lane->dead_letters[static_cast<std::size_t>(engine::DeadLetterReason::late)];
  if (total == 0) return;
  const config::Pipeline pipeline = config::pipeline_of(round.config, type.name);
  management::SourceTimeStatus worst;
  for (const management::SourceTimeStatus& source : round.findings.status.sources) {
    if (source.late_total > worst.late_total && std::ranges::binary_search(pipeline.sources, source.source))
      worst = source;
  }
  warn_if_recent(round, type.name, total, late_records_issue(type.name, total, worst));
}

// If all times are in seconds, no record is late and the watermark advances, but it stays in 1970. So it does
// with any other message time that is not in Unix milliseconds, such as a device's uptime.
void check_timestamp_unit(WatermarkRound& round, const config::Source& source) {
  constexpr std::int64_t end_of_1970_ms = 31'536'000'000;
  constexpr std::int64_t year_2000_ms = 946'684'800'000;
  const std::chrono::milliseconds unix_now(process::unix_ms());
  for (const LagMonitor::PartitionReport& report : round.partitions) {
    if (report.source != source.name || !report.is_read_here) continue;
    const std::int64_t timestamp = report.counters->last_timestamp;
    const std::int64_t watermark_ms = report.counters->watermark_ms;
    const std::int64_t time = is_in_seconds(timestamp, unix_now) ? timestamp : watermark_ms;
    const bool is_implausible = time > 0 && time < end_of_1970_ms && timestamp > year_2000_ms;
    if (!is_in_seconds(time, unix_now) && !is_implausible) continue;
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
  warn_if_recent(round, source.name, status.no_time_total, no_time_records_issue(status));
  warn_if_recent(round, source.name, status.future_total, future_records_issue(status));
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
  for (const auto& type : options_.types->all()) check_late_input(round, *type);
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
