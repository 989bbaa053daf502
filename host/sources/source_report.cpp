#include "host/sources/source_report.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/process/clock.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/source_message.hpp"

namespace shoal::sources {

namespace {

constexpr std::int64_t producer_clock_skew_ms_max = 60'000;

std::optional<std::int64_t> known(const std::atomic<std::int64_t>& offset) {
  const std::int64_t value = offset.load(std::memory_order_relaxed);
  if (value == engine::unknown_offset) return std::nullopt;
  return value;
}

void append_issue(std::string& reason, const std::string& partition, const std::string& issue) {
  if (!reason.empty()) reason += "; ";
  reason.append(partition).append(": ").append(issue);
}

management::PartitionStatus status_of(const engine::PartitionPlan& plan) {
  const engine::PartitionCounters& counters = *plan.counters;
  management::PartitionStatus status;
  status.topic = plan.topic;
  status.partition = plan.partition.value;
  status.committed = known(counters.committed);
  status.position = known(counters.position);
  // Only the lane updates the high watermark, so it is stale while a turn hangs.
  status.high_watermark = known(counters.high_watermark);
  if (const auto probed = known(counters.probed_end); probed != engine::unanswered_offset)
    status.high_watermark = std::max(status.high_watermark, probed);
  const auto next_commit = known(counters.next_commit);
  // The high watermark may be slightly older than the commit position.
  if (status.high_watermark && next_commit)
    status.lag = std::max(*status.high_watermark, *next_commit) - counters.before_forwards(*next_commit);
  return status;
}

// Requires: the source is open, and its mutex is locked.
std::string why_misplaced_are_held(const Source& source) {
  const std::string scattered =
      why_scattered(*source.snapshot, *source.config, source.counts, source.type->shard_count);
  if (scattered.empty() && !source.is_durable()) {
    return fmt::format(
        "the record was written before partitions were added, or with another partitioner: set "
        "misplaced_records = \"refuse\"{} in source {} with 'shoal apply FILE --allow reset', and replay the "
        "dead letters; if all producers use another partitioner, name it in types.{}.partitioner instead",
        dead_letter_topic(*source.config, source.topics.front()) ? "" : " and a dead_letter_topic",
        source.config->name, source.config->type);
  }
  const auto widest = std::ranges::max_element(source.counts, {}, &PartitionCounts::value_type::second);
  return fmt::format("{}: {}", scattered.empty() ? "a producer uses another partitioner" : scattered,
                     placement_advice(*source.config_in_effect(), *source.config, widest->second));
}

// Requires: the source's mutex is locked.
void add_lagging_replicas(const Source& source, std::vector<management::HealthIssue>& issues) {
  std::map<std::int32_t, std::vector<std::string>> partitions;  // by broker
  for (const engine::PartitionPlan& plan : source.partitions) {
    if (const std::int32_t broker = plan.counters->avoided_replica; broker >= 0 && plan.is_read_here())
      partitions[broker].push_back(name_of(plan.topic, plan.partition));
  }
  for (const auto& [broker, names] : partitions) {
    issues.push_back({.code = "follower_behind",
                      .message = fmt::format("source {} fetches {} of its partitions from their leaders",
                                             source.config->name, names.size()),
                      .cause = fmt::format("broker {}, the replica in this host's zone, has not delivered "
                                           "records of {} that its leader had",
                                           broker, names.front()),
                      .type = source.config->type});
  }
}

}  // namespace

// Returns an empty string if a member runs the source's type, or if the host is standalone.
std::string SourceReport::why_no_member_reads(const Source& source) const {
  if (!ctx_.is_in_cluster()) return "";
  const std::string& type = source.config->type;
  if (const auto why = why_no_homes(*ctx_.sharding(), type)) return *why;
  if (types_.is_loaded(type)) return fmt::format("type {} has no homes yet", type);
  return no_member_can_run(*ctx_.current->get(), type);
}

// Explains why the source is not being read, is read only in part, or makes no progress.
std::string SourceReport::whole_reason(const Source& source) const {
  if (!types_.is_loaded(source.config->type))
    return ctx_.is_in_cluster() ? why_no_member_reads(source) : type_not_loaded(source.config->type).message;
  std::string whole = source.state == Source::State::running ? why_no_member_reads(source) : source.reason;
  if (whole.empty() && source.awaited_type == source.config->type)
    whole = fmt::format("waiting for all shards and sources of type {} to open", source.awaited_type);
  if (whole.empty() && !source.awaited_type.empty()) {
    whole = fmt::format(
        "waiting for type {} to open, because this source's entities may send messages to it: check that "
        "type's source and shards",
        source.awaited_type);
  }
  if (const std::size_t count = source.awaiting_start.size(); count > 0) {
    const std::string more = count == 1 ? "" : fmt::format(" and {} more", count - 1);
    append_issue(whole, source.awaiting_start.begin()->first + more,
                 fmt::format("the start offset is not known yet{}",
                             source.start_lookup_error.empty() ? "" : ": " + source.start_lookup_error));
  }
  if (!source.group_reason.empty()) whole += (whole.empty() ? "" : "; ") + source.group_reason;
  if (source.issues.has_misplaced() && !source.forwards())
    whole += (whole.empty() ? "" : "; ") + why_misplaced_are_held(source);
  for (const auto& [partition, issue] : source.issues.reasons()) append_issue(whole, partition, issue);
  for (const auto& [topic, why] : source.refused) whole += (whole.empty() ? "" : "; ") + why;
  if (const std::string why = source.progress->reason(); !why.empty())
    whole += (whole.empty() ? "" : "; ") + why;
  return whole;
}

// A member that lacks the source's type reads none of the source's partitions.
std::string SourceReport::state_of(const Source& source) const {
  if (types_.is_loaded(source.config->type) ? source.state == Source::State::waiting : !ctx_.is_in_cluster())
    return "waiting";
  if ((!source.awaited_type.empty() && source.issues.empty()) || !source.group_reason.empty())
    return "waiting";
  const bool is_held =
      source.state == Source::State::held || !source.issues.empty() || !why_no_member_reads(source).empty();
  if (is_held) return "held";
  return ctx_.lanes->paused_sources().contains(source.config->name) ? "paused" : "running";
}

management::Check SourceReport::check(const Source& source) const {
  using management::Severity;
  const std::lock_guard lock(source.mutex);
  const bool is_starting = source.state == Source::State::waiting && !source.is_misconfigured() &&
                           (!ctx_.is_in_cluster() || types_.is_loaded(source.config->type));
  const bool is_blocked = source.state == Source::State::held || source.is_misconfigured() ||
                          !source.issues.empty() || !source.refused.empty() ||
                          !source.progress->reason().empty();
  management::HealthIssue issue{
      .code = "source_waiting", .cause = whole_reason(source), .type = source.config->type};
  if (is_blocked) issue.code = "source_blocked";
  return management::Check{"source-" + source.config->name}.add(
      is_starting ? Severity::starting : Severity::unhealthy, std::move(issue));
}

management::SourceStatus SourceReport::status(const Source& source) const {
  const std::lock_guard lock(source.mutex);
  management::SourceStatus status;
  status.name = source.config->name;
  status.type = source.config->type;
  status.topics = source.topics.empty() ? source.config->topics : source.topics;
  status.state = state_of(source);
  status.reason = whole_reason(source);
  status.warnings = source.progress->warnings();
  status.forwarding_cause = source.why_forwarding();
  std::int64_t lag = 0;
  bool lag_known = !source.partitions.empty();
  for (const engine::PartitionPlan& plan : source.partitions) {
    // The completion counters are read before `in`, so that the totals never show more records completed
    // than received.
    status.done_total += plan.counters->done.load(std::memory_order_acquire);
    status.dead_letters_total += plan.counters->dead_letters.load(std::memory_order_acquire);
    status.lost_total += plan.counters->lost.load(std::memory_order_acquire);
    status.forwarded_total += plan.counters->forwarded;
    status.in_total += plan.counters->in.load(std::memory_order_acquire);
    if (plan.counters->reading == engine::Reading::elsewhere) continue;
    status.forwards_pending += plan.counters->forwards_pending;
    status.partitions.push_back(status_of(plan));
    lag_known = lag_known && status.partitions.back().lag.has_value();
    lag += status.partitions.back().lag.value_or(0);
  }
  status.in_flight = status.in_total - status.done_total - status.dead_letters_total;
  if (lag_known) status.lag = lag;
  return status;
}

void SourceReport::add_warnings(const Source& source, std::vector<management::HealthIssue>& issues) {
  const config::Source& config = *source.config;
  for (const std::string& warning : source.progress->warnings()) {
    issues.push_back({.code = "group_conflict",
                      .message = fmt::format("source {}: {}", config.name, warning),
                      .type = config.type});
  }
  if (std::string failure = source.progress->probe_failure(); !failure.empty()) {
    issues.push_back(
        {.code = "probe_failed",
         .message = fmt::format("source {} cannot find the end offsets of its partitions", config.name),
         .cause = std::move(failure),
         .type = config.type});
  }
  const std::int64_t future_ms = process::unix_ms() + producer_clock_skew_ms_max;
  const std::lock_guard lock(source.mutex);
  add_lagging_replicas(source, issues);
  for (const engine::PartitionPlan& plan : source.partitions) {
    const std::int64_t timestamp_ms = plan.counters->gated_timestamp;
    if (!plan.is_read_here() || timestamp_ms <= future_ms) continue;
    issues.push_back({.code = "future_timestamp",
                      .cause = fmt::format("a record with the timestamp {} waits until {} has no lag",
                                           timestamp_ms, name_of(plan.topic, plan.partition)),
                      .type = config.type});
    return;
  }
}

}  // namespace shoal::sources
