#include "host/features/event_time/watermark_issues.hpp"

#include <fmt/core.h>

#include <string_view>

#include "host/api/issue_text.hpp"

namespace shoal::control {

namespace {

std::string bad_time_message(const management::SourceTimeStatus& source, std::uint64_t total,
                             std::string_view what) {
  return fmt::format("source {} has had {} record{} {} on this host", source.source, total,
                     total == 1 ? "" : "s", what);
}

}  // namespace

management::HealthIssue held_watermark_issue(const management::WatermarkStatus& type,
                                             const std::string& about, const HoldFinding& finding) {
  const bool is_stuck = finding.state == management::WatermarkHold::State::stuck;
  management::HealthIssue issue{
      .code = "watermark_waiting",
      .message = type.watermark_ms
                     ? fmt::format("the watermark of type {} is {} at {}", type.type,
                                   is_stuck ? "stuck" : "waiting", management::utc_text(*type.watermark_ms))
                     : fmt::format("type {} has no watermark", type.type),
      .cause = "it is held by " + finding.cause,
      .next_step = finding.next_step,
      .command = finding.command,
      .about = about,
      .type = type.type};
  if (is_stuck) issue.code = "watermark_stuck";
  return issue;
}

management::HealthIssue late_records_issue(const std::string& type, std::uint64_t total,
                                           const management::SourceTimeStatus& source) {
  return {.code = "late_records",
          .message =
              fmt::format("type {} has had {} late input{} on this host", type, total, total == 1 ? "" : "s"),
          .cause = source.late_total == 0
                       ? "their windows had closed"
                       : fmt::format("in source {}, the largest disorder is {} ms, and the lateness is {} ms",
                                     source.source, source.disorder_max_ms, source.lateness_ms),
          .type = type};
}

management::HealthIssue no_time_records_issue(const management::SourceTimeStatus& source) {
  return {.code = "no_time_records",
          .message = bad_time_message(source, source.no_time_total, "without a time"),
          .type = source.type};
}

management::HealthIssue future_records_issue(const management::SourceTimeStatus& source) {
  return {.code = "future_records",
          .message = bad_time_message(source, source.future_total, "from the future"),
          .type = source.type};
}

management::HealthIssue timestamps_in_seconds_issue(const config::Source& source,
                                                    const std::string& partition, std::int64_t timestamp) {
  return {.code = "timestamps_in_seconds",
          .message = fmt::format("the Kafka timestamps or the event times of source {} seem to be in seconds",
                                 source.name),
          .cause = fmt::format("partition {} has reached the time {}, which is {} in milliseconds", partition,
                               timestamp, management::utc_text(timestamp)),
          .type = source.type};
}

management::HealthIssue alignment_stuck_issue(const config::Source& source,
                                              const management::WatermarkStatus& slowest) {
  return {.code = "alignment_stuck",
          .message = fmt::format("alignment has stopped partitions of source {}", source.name),
          .cause = fmt::format("the watermark of type {} has not advanced for {}", slowest.type,
                               management::duration_text(slowest.unchanged_ms)),
          .command = management::why_command(slowest.type),
          .type = source.type};
}

}  // namespace shoal::control
