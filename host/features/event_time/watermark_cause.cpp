#include "host/features/event_time/watermark_cause.hpp"

#include <fmt/format.h>

#include <utility>

#include "host/api/issue_text.hpp"

namespace shoal::control {

namespace {

using HoldState = management::WatermarkHold::State;

// Partitions that have ended or gone quiet together differ by about this much, plus the lateness.
constexpr std::int64_t usual_skew_ms = 60'000;
// Some producers round their times to the hour.
constexpr std::int64_t coarse_time_ms = 3'600'000;
// Idleness is noticed only after a few probes.
constexpr std::int64_t idle_notice_ms = 5'000;
constexpr std::int64_t backlog_ms_min = 2'000;

bool is_far_behind(const PartitionEvidence& partition) {
  if (!partition.leading_ms || !partition.watermark_ms) return partition.leading_ms.has_value();
  return *partition.leading_ms - *partition.watermark_ms > partition.rules.lateness_ms + usual_skew_ms;
}

bool has_stale_timestamps(const PartitionEvidence& partition) {
  return partition.rules.kind == config::RecordTime::message && partition.is_receiving &&
         partition.timestamp_ms && partition.watermark_ms &&
         *partition.timestamp_ms < *partition.watermark_ms - usual_skew_ms;
}

HoldFinding backlog_hold(const PartitionEvidence& partition) {
  std::string cause = fmt::format("which has {} unfinished record{}", partition.lag_records,
                                  partition.lag_records == 1 ? "" : "s");
  if (partition.quiet_ms == 0) return {HoldState::normal, cause};
  if (partition.lag_issue) cause += ": " + partition.lag_issue->cause;
  return {HoldState::stuck, cause, "find out why the partition is late, and remove that cause",
          management::why_command(partition.name)};
}

HoldFinding receiving_hold(const PartitionEvidence& partition) {
  const bool is_frozen = partition.unchanged_ms > partition.rules.lateness_ms + coarse_time_ms;
  const HoldState if_level = is_frozen ? HoldState::waiting : HoldState::normal;
  return {is_far_behind(partition) ? HoldState::stuck : if_level, "which has no record with a later time yet",
          "its records do not advance the time: check the times that its producer writes",
          management::why_command(partition.name)};
}

HoldFinding silent_hold(const PartitionEvidence& partition) {
  using management::duration_text;
  const std::string cause = partition.watermark_ms
                                ? "which has been silent for " + duration_text(partition.quiet_ms)
                                : "which has had no record with a valid time";
  const std::optional<std::int64_t>& idle_after_ms = partition.rules.idle_after_ms;
  if (!idle_after_ms) {
    const HoldState if_level = partition.watermark_ms ? HoldState::waiting : HoldState::normal;
    return {
        is_far_behind(partition) ? HoldState::stuck : if_level, cause + ", and never becomes idle",
        fmt::format("produce a later record to it, or set idle_after of source {} to a duration and apply "
                    "the change",
                    partition.source)};
  }
  if (partition.quiet_ms > *idle_after_ms + idle_notice_ms) {
    return {HoldState::stuck, cause + ", but is not known to be fully read",
            "check that its leader is reachable, and that no producer has left a transaction open in it",
            "shoal status"};
  }
  return {
      is_far_behind(partition) ? HoldState::waiting : HoldState::normal,
      cause + ", and becomes idle after " + duration_text(*idle_after_ms),
      fmt::format("wait, produce a later record to it, or lower idle_after of source {}", partition.source)};
}

HoldFinding idle_hold(const PartitionEvidence& partition) {
  if (partition.rules.idle_partitions == config::IdlePartitions::clock)
    return {HoldState::normal, "which is idle, and follows the clock"};
  if (!partition.alarm_ms) return {HoldState::normal, "which is idle, and follows the other partitions"};
  return {HoldState::waiting,
          fmt::format("which is idle, and follows the other partitions, so the windows and alarms from {} on "
                      "wait for input",
                      management::utc_text(*partition.alarm_ms)),
          fmt::format("wait for later records; or set idle_partitions = \"clock\" in source {} and apply the "
                      "change, which closes them, but makes the backlog of a producers' outage late",
                      partition.source)};
}

HoldFinding partition_hold(const PartitionEvidence& partition) {
  if (partition.blocker == engine::Blocker::source_paused) {
    return {HoldState::waiting, "whose source is paused", "resume the source",
            "shoal source resume " + partition.source};
  }
  if (partition.blocker == engine::Blocker::aligned) return {HoldState::normal, "which alignment has paused"};
  if (engine::partition_pauses.has(partition.blocker)) {
    return {HoldState::stuck, "which is blocked", "resolve the issue that blocks the partition",
            management::why_command(partition.name)};
  }
  if (has_stale_timestamps(partition)) {
    return {is_far_behind(partition) ? HoldState::stuck : HoldState::waiting,
            "whose last record has the Kafka timestamp " + management::utc_text(*partition.timestamp_ms),
            "a record advances the watermark only up to its timestamp: check its producer's clock, and that "
            "the timestamps are in milliseconds",
            management::why_command(partition.name)};
  }
  if (partition.lag_records > 0 && (partition.quiet_ms > 0 || partition.lag_ms >= backlog_ms_min))
    return backlog_hold(partition);
  if (partition.is_idle) return idle_hold(partition);
  return partition.is_receiving ? receiving_hold(partition) : silent_hold(partition);
}

}  // namespace

HoldFinding explain_partition_hold(const PartitionEvidence& partition) {
  HoldFinding finding = partition_hold(partition);
  finding.cause = fmt::format("partition {}, {}", partition.name, finding.cause);
  return finding;
}

HoldFinding explain_shard_hold(const std::string& shard, std::string_view clause) {
  return {.cause = fmt::format("shard {}, which {}", shard, clause),
          .next_step = "resolve the issue of the shard, its host or its journal",
          .command = management::why_command(shard)};
}

HoldFinding explain_missing_type(const std::string& type) {
  return {.cause = fmt::format("type {}, which is not running", type),
          .next_step = "load the type's module, and check that its topics exist",
          .command = "shoal why"};
}

HoldFinding explain_missing_source(const std::string& type) {
  return {.cause = fmt::format("a source of type {} that has not started, or has no topic", type),
          .next_step = "create the source's topics, or resolve what else it is waiting for",
          .command = "shoal status"};
}

HoldFinding explain_unfinished_reset(const std::vector<std::string>& sources) {
  return {.cause = "an unfinished reset of the pipeline",
          .next_step = fmt::format(
              "run 'shoal source pause {0}' and 'shoal source seek {0} --to earliest --reset-state'",
              fmt::join(sources, " "))};
}

HoldFinding explain_tell_hold(const HoldOwner& owner, const std::string& receiver, ShardId receiving_shard) {
  const std::string target =
      receiver.empty() ? "its receiver" : fmt::format("shard {}/{}", receiver, receiving_shard.value);
  return {.cause = fmt::format("a tell of shard {} that {} has not acknowledged", owner.subject, target),
          .next_step = "resolve the receiver's issue; if it has stashed the tell, skip its stash",
          .command = "shoal skip " + (receiver.empty() ? owner.type : receiver)};
}

HoldFinding explain_ask_hold(const HoldOwner& owner) {
  return {.cause = fmt::format("an ask of {} that has no reply", owner.subject),
          .next_step = "repair its receiver, or wait for its timeout; if it is being retried, skip it",
          .command = "shoal skip " + owner.type};
}

HoldFinding explain_alarm_hold(const HoldOwner& owner, const std::string& recent_failure) {
  std::string cause = fmt::format("the alarm of {}, which is due", owner.subject);
  if (!recent_failure.empty()) cause += "; a scheduled turn of its type has failed: " + recent_failure;
  return {.cause = std::move(cause),
          .next_step =
              "if it fails, load a fixed module, and unpark the entity if it is parked; erasing "
              "the entity also removes its alarm, but loses its open windows",
          .command = management::why_command(owner.subject),
          .warns_at_once = !recent_failure.empty()};
}

// The extra day covers a producer that writes its local time.
bool is_in_seconds(std::int64_t timestamp, std::chrono::milliseconds unix_now) {
  constexpr std::int64_t september_2001_s = 1'000'000'000;
  return timestamp >= september_2001_s &&
         timestamp <= std::chrono::floor<std::chrono::seconds>(unix_now + std::chrono::days(1)).count();
}

std::int64_t HoldWatch::observe(std::optional<std::int64_t> watermark_ms, std::int64_t now_ms) {
  now_ms_ = now_ms;
  if (!changed_at_ms_ || watermark_ms != watermark_ms_)
    changed_at_ms_ = normal_at_ms_ = not_stuck_at_ms_ = now_ms;
  watermark_ms_ = watermark_ms;
  return now_ms - *changed_at_ms_;
}

void HoldWatch::observe_holds(std::vector<engine::OutputHold> holds) {
  if (holds != holds_) normal_at_ms_ = not_stuck_at_ms_ = now_ms_;
  holds_ = std::move(holds);
}

HoldWatch::State HoldWatch::confirm(State if_lasting, std::int64_t timeout_ms) {
  if (if_lasting == State::normal) normal_at_ms_ = now_ms_;
  if (if_lasting != State::stuck) not_stuck_at_ms_ = now_ms_;
  if (now_ms_ - not_stuck_at_ms_ > timeout_ms) return State::stuck;
  return now_ms_ - normal_at_ms_ > timeout_ms ? State::waiting : State::normal;
}

}  // namespace shoal::control
