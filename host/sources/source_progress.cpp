#include "host/sources/source_progress.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/partitions/lane_partition.hpp"
#include "host/sources/partition_name.hpp"
#include "journal/kafka/kafka_connections.hpp"

namespace shoal::sources {

namespace {

// Checks are frequent, because two hosts that alternately commit to one group detect each other in only half
// of their checks.
constexpr int checks_per_timeout = 10;
constexpr std::chrono::seconds probe_interval{1};
// A probe that times out delays the other work of its thread.
constexpr std::chrono::seconds failed_probe_interval{15};

// The timeout is shortened by one check interval, so that a condition is reported before `timeout` has
// passed.
std::chrono::milliseconds timeout_of(const SourceProgress::Options& options) {
  return options.timeout - options.timeout / checks_per_timeout;
}

std::int64_t seconds_of(std::chrono::steady_clock::duration time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time).count();
}

// Returns a number that changes whenever the partition makes progress.
std::uint64_t progress_of(const engine::PartitionCounters& counters) {
  return counters.done.load(std::memory_order_relaxed) +
         counters.dead_letters.load(std::memory_order_relaxed) +
         static_cast<std::uint64_t>(counters.position.load(std::memory_order_relaxed));
}

// Some brokers do not store commit metadata. An offset without metadata is treated as this host's own if it
// lies in the range that this host has committed during the request.
bool is_own_without_note(const kafka::GroupOffset& found, const engine::PartitionCounters& counters,
                         std::int64_t before) {
  return found.note.empty() && found.next && found.next->value >= before &&
         found.next->value <= counters.committed.load(std::memory_order_relaxed);
}

}  // namespace

SourceProgress::SourceProgress(Options options)
    : options_(std::move(options)),
      connections_(std::make_shared<journal::KafkaConnections>(options_.bootstrap_servers)),
      group_({options_.source->group, options_.run, options_.is_durable, options_.timeout, options_.is_member,
              options_.source->name}) {}

void SourceProgress::report(const engine::PartitionEvent& issue, Clock::time_point now) {
  const std::string partition = name_of(issue.topic, issue.partition);
  const std::lock_guard lock(mutex_);
  const bool has_left =
      issue.kind == engine::PartitionEvent::Kind::left || issue.kind == engine::PartitionEvent::Kind::lost;
  if (has_left) fetches_.erase(partition);
  if (has_left && stalled_.starts_with(partition + " ")) stalled_.clear();
  if (has_left || issue.kind == engine::PartitionEvent::Kind::committed) {
    commits_.erase(partition);
    if (commits_.empty()) uncommitted_.clear();
    return;
  }
  Failures& failures = issue.kind == engine::PartitionEvent::Kind::commit_failed ? commits_ : fetches_;
  Failure& failure = failures.try_emplace(partition, Failure{now, {}, {}}).first->second;
  failure.next = issue.next;
  failure.reason = issue.reason;
}

bool SourceProgress::check(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now) {
  if (now < due_) return false;
  due_ = now + options_.timeout / checks_per_timeout;
  find_stalled(topics, partitions, now);
  find_uncommitted(partitions, now);
  find_failing(now);
  return !options_.source->joins_group() && check_group(topics, partitions, now);
}

void SourceProgress::probe(kafka::TopicClient& topics, const Partitions& partitions) {
  if (partitions.empty()) return;
  if (probe_due_.load() == Clock::time_point::max()) probe_due_ = Clock::now();
  if (Clock::now() < probe_due_.load()) return;
  std::vector<kafka::TopicPartition> asked;
  asked.reserve(partitions.size());
  for (const engine::PartitionPlan& plan : partitions) asked.push_back({plan.topic, plan.partition});
  const std::int64_t began_ms = engine::wall_clock_ns() / engine::ns_per_ms;
  const auto ends = topics.ends(asked, options_.request_timeout);
  std::vector<Offset> uncommitted(asked.size(), Offset{engine::unknown_offset});
  std::string failure = ends ? "" : ends.error().message;
  if (ends && options_.source->time.idle_after_ms) {
    auto found = topics.uncommitted_ends(asked, options_.request_timeout);
    if (!found) failure = found.error().message;
    if (found) uncommitted = std::move(found).value();
  }
  note_failure(probe_, std::move(failure), Clock::now());
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    partitions[i].counters->probed_end = ends ? ends.value()[i].value : engine::unanswered_offset;
    partitions[i].counters->probed_uncommitted_end = uncommitted[i].value;
    if (ends) partitions[i].counters->probed_ms = began_ms;
  }
  if (ends) {
    probe_due_ = Clock::now() + probe_interval;
  } else if (!reports_silence()) {
    probe_due_ = Clock::now() + failed_probe_interval;
  }
}

std::chrono::milliseconds SourceProgress::silence() const {
  if (!reports_silence()) return std::chrono::milliseconds(0);
  const Clock::time_point now = Clock::now();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now - std::min(now, probe_due_.load()));
}

// A fetch error stays in effect until the partition's position advances, because there is no other sign of
// recovery.
bool SourceProgress::cannot_be_fetched(const engine::PartitionPlan& partition) {
  const std::lock_guard lock(mutex_);
  const auto failed = fetches_.find(name_of(partition.topic, partition.partition));
  if (failed == fetches_.end()) return false;
  if (partition.counters->position == failed->second.next.value) return true;
  fetches_.erase(failed);
  return false;
}

// Asks the brokers which partitions have unconsumed records. The cached watermarks are not used, because they
// date from the last successful fetch. If the brokers do not respond, no partition is reported.
std::vector<bool> SourceProgress::find_behind(kafka::TopicClient& topics, const Partitions& partitions,
                                              std::chrono::milliseconds timeout) {
  std::vector<kafka::TopicPartition> asked;
  std::vector<std::size_t> indices;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    if (!partitions[i].is_read_here()) continue;
    asked.push_back({partitions[i].topic, partitions[i].partition});
    indices.push_back(i);
  }
  std::vector<bool> behind(partitions.size());
  if (asked.empty()) return behind;
  const auto ends = topics.ends(asked, timeout);
  for (std::size_t i = 0; ends && i < asked.size(); ++i)
    behind[indices[i]] = ends.value()[i] > Offset{partitions[indices[i]].counters->position};
  return behind;
}

void SourceProgress::find_stalled(kafka::TopicClient& topics, const Partitions& partitions,
                                  Clock::time_point now) {
  watches_.resize(partitions.size(), ProgressWatch(timeout_of(options_)));
  const std::vector<bool> behind = find_behind(topics, partitions, options_.request_timeout);
  std::vector<std::size_t> stalled;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const engine::PartitionCounters& counters = *partitions[i].counters;
    const std::int64_t end = counters.high_watermark.load(std::memory_order_relaxed);
    const bool may_have_records = end == engine::unknown_offset || end > counters.position || behind[i] ||
                                  cannot_be_fetched(partitions[i]);
    const bool waits =
        partitions[i].is_read_here() && may_have_records && !engine::partition_pauses.has(counters.blocker);
    watches_[i].update(waits ? 1 : 0, progress_of(counters), now);
    if (watches_[i].stuck() > 0) stalled.push_back(i);
  }
  for (const std::size_t i : stalled) {
    const std::string why = why_stalled(topics, partitions[i]);
    if (why.empty()) continue;
    const std::string what =
        stalled.size() == 1 ? " has unread records but has made no progress for "
                            : fmt::format(" and {} more have unread records but have made no progress for ",
                                          stalled.size() - 1);
    return set(&SourceProgress::stalled_, name_of(partitions[i].topic, partitions[i].partition) + what +
                                              std::to_string(watches_[i].quiet().count()) + " s: " + why);
  }
  set(&SourceProgress::stalled_, "");
}

// Returns an empty string if the partition turns out to have no unconsumed records.
std::string SourceProgress::why_stalled(kafka::TopicClient& topics,
                                        const engine::PartitionPlan& partition) const {
  const engine::PartitionCounters& counters = *partition.counters;
  const engine::Blocker blocker = counters.blocker.load(std::memory_order_relaxed);
  if (engine::rule_for(blocker).bottleneck == engine::Bottleneck::receiver) {
    return "back-pressure: too many tells or asks of its shard are waiting for their receivers; the check "
           "'lanes' names a shard that does not acknowledge tells";
  }
  switch (blocker) {
    case engine::Blocker::recovering:
      return "its shard is waiting for the journal";
    case engine::Blocker::outputs_stalled:
      return "Kafka does not accept its shard's outputs: see the check 'outputs'";
    case engine::Blocker::turns_deferred:
      return "its shard commits a note before each turn, because it has lost two hosts within a minute";
    case engine::Blocker::store_reads_full:
      return "its records are waiting for states from the state store";
    case engine::Blocker::in_flight_full:
      return fmt::format(
          "{} records are in flight, which is the limit (in_flight_records_max): their emitted records are "
          "not acknowledged, or their entities have stashed them",
          options_.source->in_flight_records_max);
    case engine::Blocker::retained_full:
      return fmt::format(
          "its entities hold the maximum of stashed records ({} MiB, or less with a low memory limit): they "
          "must unstash them",
          engine::partition_retained_bytes_max / 1024 / 1024);
    default:
      break;
  }
  const auto led = topics.check_leader(partition.topic, partition.partition, options_.request_timeout);
  if (!led) return led.error().message;
  const auto marks = topics.watermarks(partition.topic, partition.partition, options_.request_timeout);
  if (!marks) return marks.error().message;
  const Offset next{counters.position.load(std::memory_order_relaxed)};
  if (marks.value().high > next) {
    const std::lock_guard lock(mutex_);
    const auto failed = fetches_.find(name_of(partition.topic, partition.partition));
    if (failed != fetches_.end()) return failed->second.reason;
    if (std::string unreached = connections_->failure(); !unreached.empty()) return unreached;
    return fmt::format("Kafka has the records, but the lane is not consuming them: run 'shoal why {}'",
                       name_of(partition.topic, partition.partition));
  }
  if (counters.high_watermark.load(std::memory_order_relaxed) <= next.value) return "";
  return fmt::format(
      "an open transaction blocks the records from offset {} on: wait until Kafka aborts it after the "
      "producer's transaction.timeout.ms; abort it yourself only if 'kafka-transactions.sh find-hanging' "
      "lists it",
      next.value);
}

// A commit that gets no response produces no error. It is detected here, as records that have completed but
// are not committed.
void SourceProgress::find_uncommitted(const Partitions& partitions, Clock::time_point now) {
  if (options_.source->offsets != config::OffsetStorage::group) return;
  const std::chrono::milliseconds interval(options_.source->commit_interval_ms);
  commit_watches_.resize(partitions.size(), ProgressWatch(interval + timeout_of(options_)));
  const std::lock_guard lock(mutex_);
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const engine::PartitionCounters& counters = *partitions[i].counters;
    const std::int64_t committed = counters.committed.load(std::memory_order_relaxed);
    // For a durable type, the group's first offset is committed only once the shard's log has a record of the
    // partition.
    const bool has_none = options_.is_durable && committed == engine::unknown_offset &&
                          counters.done + counters.dead_letters == 0;
    const bool waits =
        counters.next_commit > committed && !has_none && !engine::partition_pauses.has(counters.blocker);
    ProgressWatch& watch = commit_watches_[i];
    watch.update(waits ? 1 : 0, static_cast<std::uint64_t>(committed), now);
    const std::string partition = name_of(partitions[i].topic, partitions[i].partition);
    if (watch.stuck() > 0) {
      commits_.try_emplace(partition, Failure{now - watch.quiet(), {}, ""});
    } else if (const auto known = commits_.find(partition);
               known != commits_.end() && known->second.reason.empty()) {
      commits_.erase(known);
    }
  }
}

void SourceProgress::searched_topics(std::string issue, Clock::time_point now) {
  if (issue.empty()) set(&SourceProgress::topics_, "");
  note_failure(search_, std::move(issue), now);
}

// An empty reason ends the failure.
void SourceProgress::note_failure(std::optional<Failure>& failure, std::string reason,
                                  Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  if (reason.empty()) return failure.reset();
  failure = Failure{failure ? failure->since : now, {}, std::move(reason)};
}

std::string SourceProgress::probe_failure() const {
  const std::lock_guard lock(mutex_);
  return probe_ && lasts(*probe_, Clock::now()) ? probe_->reason : "";
}

bool SourceProgress::lasts(const Failure& failure, Clock::time_point now) const {
  return now - failure.since >= timeout_of(options_);
}

void SourceProgress::find_failing(Clock::time_point now) {
  std::string uncommitted;
  std::string topics;
  {
    const std::lock_guard lock(mutex_);
    uncommitted = why_uncommitted(now);
    if (search_ && lasts(*search_, now)) topics = search_->reason;
  }
  set(&SourceProgress::uncommitted_, std::move(uncommitted));
  set(&SourceProgress::topics_, std::move(topics));
}

// Requires: the mutex is locked.
std::string SourceProgress::why_uncommitted(Clock::time_point now) const {
  const auto oldest = std::ranges::min_element(
      commits_, [](const auto& a, const auto& b) { return a.second.since < b.second.since; });
  if (oldest == commits_.end() || !lasts(oldest->second, now)) return "";
  return fmt::format(
      "offsets of {} partitions have not been committed for {} s, so a restart would read their records "
      "again: {}",
      commits_.size(), seconds_of(now - oldest->second.since),
      oldest->second.reason.empty() ? connections_->no_answer() : oldest->second.reason);
}

// The status always shows the current reason, but a warning is logged only when a problem first appears.
void SourceProgress::set(std::string SourceProgress::*reason, std::string text) {
  const std::lock_guard lock(mutex_);
  if ((this->*reason).empty() && !text.empty()) spdlog::warn("source {}: {}", options_.source->name, text);
  this->*reason = std::move(text);
}

bool SourceProgress::check_group(kafka::TopicClient& topics, const Partitions& partitions,
                                 Clock::time_point now) {
  std::vector<kafka::TopicPartition> asked;
  std::vector<const engine::PartitionCounters*> counters;
  std::vector<std::int64_t> before;  // the committed offsets before the request
  std::vector<std::uint64_t> commits;
  std::vector<GroupWatch::Found> ignored;
  for (const engine::PartitionPlan& plan : partitions) {
    if (const Offset offset{plan.counters->ignored_offset.exchange(engine::unknown_offset)};
        offset >= Offset{0})
      ignored.push_back({name_of(plan.topic, plan.partition), offset, ""});
    // The group's offsets from before this host's first commit say nothing about current committers.
    const std::uint64_t own_commits = plan.counters->commits.load(std::memory_order_acquire);
    if (own_commits == 0) continue;
    commits.push_back(own_commits);
    asked.push_back({plan.topic, plan.partition});
    counters.push_back(plan.counters.get());
    before.push_back(plan.counters->committed.load(std::memory_order_relaxed));
  }
  group_.note_ignored(ignored, now);
  if (!ignored.empty()) publish_warnings();
  if (asked.empty()) return false;
  const auto offsets = topics.committed(options_.source->group, asked, options_.request_timeout);
  if (!offsets) return false;  // commits fail too, and report the error
  std::vector<GroupWatch::Found> found;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const kafka::GroupOffset& offset = offsets.value()[i];
    if (is_own_without_note(offset, *counters[i], before[i])) continue;
    found.push_back({name_of(asked[i].topic, asked[i].partition), offset.next, offset.note, commits[i]});
  }
  const bool has_to_commit = group_.check(found, now);
  publish_warnings();
  return has_to_commit;
}

void SourceProgress::publish_warnings() {
  std::vector<std::string> warnings = group_.warnings();
  const std::lock_guard lock(mutex_);
  for (const std::string& warning : warnings) {
    if (std::ranges::find(warnings_, warning) == warnings_.end())
      spdlog::warn("source {}: {}", options_.source->name, warning);
  }
  warnings_ = std::move(warnings);
}

std::string SourceProgress::reason() const {
  const std::lock_guard lock(mutex_);
  std::string all;
  for (const std::string* one : {&stalled_, &uncommitted_, &topics_}) {
    if (!one->empty()) all += (all.empty() ? "" : "; ") + *one;
  }
  return all;
}

std::vector<std::string> SourceProgress::warnings() const {
  const std::lock_guard lock(mutex_);
  return warnings_;
}

}  // namespace shoal::sources
