#include "host/sources/topic_watch.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/engine/partitions/source_reader.hpp"
#include "host/sources/offset_verdict.hpp"
#include "host/sources/partition_name.hpp"

namespace shoal::sources {

namespace {

bool is_read_of(const engine::PartitionPlan& plan, const std::string& topic) {
  return plan.topic == topic && plan.is_read_here();
}

// What is known of a partition's records does not hold after a seek. Requires: the source's mutex is locked.
void forget_sought(Source& source) {
  const std::set<std::string> sought = std::exchange(source.sought, {});
  for (std::size_t i = 0; i < source.partitions.size() && !sought.empty(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    const std::string name = name_of(plan.topic, plan.partition);
    if (!sought.contains(name)) continue;
    source.history.logs[i] = source.history.ends[i] = LogIdentity();
    source.history.truncated.erase(i);
    if (source.history.broken.erase(name) > 0) source.history.gone.erase(plan.topic);
  }
}

// Requires: the source's mutex is locked.
void forget_issues(Source& source, const engine::PartitionPlan& plan) {
  source.issues.forget(
      {engine::PartitionEvent::Kind::left, source.index, plan.topic, plan.partition, {}, ""});
}

// A consumer that has found a truncation reports the first lost offset, which is one that it has passed.
// Returns the partition's index if the question is such a report.
std::optional<std::size_t> truncated_partition(const Source& source, const engine::PartitionEvent& question) {
  if (question.kind != engine::PartitionEvent::Kind::offset_gone) return std::nullopt;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    if (is_read_of(plan, question.topic) && plan.partition == question.partition &&
        question.next < Offset{plan.counters->position})
      return i;
  }
  return std::nullopt;
}

void note_truncation(Source& source, std::size_t index, Source::Truncation truncation) {
  source.history.truncated[index] = truncation;
  source.history.broken.insert(name_of(source.partitions[index].topic, source.partitions[index].partition));
}

// The reader stops the partition until a seek, and commits `start` as the group's offset.
void reset_partition(const Source& source, const engine::PartitionPlan& plan, Offset start) {
  source.send_to_reader(
      plan, [topic = plan.topic, partition = plan.partition, start](engine::SourceReader& reader) {
        reader.reset_topic(topic, partition, start);
      });
}

std::map<std::string, Offset> by_name(const Source& source, const std::map<std::size_t, Offset>& offsets) {
  std::map<std::string, Offset> named;
  for (const auto& [index, offset] : offsets)
    named[name_of(source.partitions[index].topic, source.partitions[index].partition)] = offset;
  return named;
}

bool has_module_offsets(const Source& source) {
  return !source.is_durable() && source.config->offsets == config::OffsetStorage::module;
}

// A durable type's journal has the offsets of the old records, so a restart does not help it.
std::string step_after_loss(const Source& source, const std::map<std::size_t, Offset>& starts) {
  const config::Source& config = *source.config;
  if (has_module_offsets(source))
    return fmt::format("stop the host, correct the offsets that module {} stores, and restart the host",
                       config.offsets_module);
  return seek_step(config.name, by_name(source, starts));
}

// `firsts` has each partition's first new record. `processed` has, for some of them, the offset after the new
// records that have run already.
std::string step_after_truncation(const Source& source, const std::map<std::size_t, Offset>& firsts,
                                  std::map<std::size_t, Offset> processed) {
  if (processed.empty()) return step_after_loss(source, firsts);
  const std::string cause = "some of the new records have been processed, but the earlier ones have not";
  if (has_module_offsets(source)) return fmt::format("{}: {}", cause, step_after_loss(source, firsts));
  processed.insert(firsts.begin(), firsts.end());
  return fmt::format(
      "{}, so no seek is exact: to keep the states, skip the unread records and process none twice, run {}; "
      "to "
      "skip none and process some twice, seek with {} instead",
      cause, seek_commands(source.config->name, by_name(source, processed)),
      seek_options(by_name(source, firsts)));
}

// Requires: a partition was truncated.
std::string truncation_cause(const Source& source) {
  const auto& truncated = source.history.truncated;
  const engine::PartitionPlan& first = source.partitions[truncated.begin()->first];
  return fmt::format(
      "{}{} lost records that were already read, from offset {} on: a broker crashed, or an out-of-sync "
      "replica became the leader",
      name_of(first.topic, first.partition),
      truncated.size() == 1 ? "" : fmt::format(" and {} more partitions", truncated.size() - 1),
      truncated.begin()->second.first.value);
}

}  // namespace

// Returns why the source must be paused, or an empty string if none of its topics has lost partitions.
std::string TopicWatch::why_hold(const Source& source, const Result<PartitionCounts>& counts_now) const {
  if (!counts_now) return counts_now.error().message;
  for (const auto& [topic, count] : counts_now.value()) {
    if (const std::string why = shards_.why_not_fed(source, {topic, count}, source.type->shard_count);
        !why.empty() && count > source.type->shard_count && ShardCounts::needs_equal_counts(source))
      return fmt::format("{}: {}", why, placement_advice(*source.config_in_effect(), *source.config, count));
    const auto known = source.counts.find(topic);
    if (known == source.counts.end() || count >= known->second) continue;
    return fmt::format(
        "topic {} now has {} partitions instead of {}, so it was recreated: restore the old topic, or "
        "restart the host to read the new one",
        topic, count, known->second);
  }
  return "";
}

std::optional<PartitionCounts> TopicWatch::watch(Source& source) {
  {
    const std::lock_guard lock(source.mutex);
    forget_sought(source);
    for (const engine::PartitionEvent& question : source.issues.questions()) {
      if (question.kind == engine::PartitionEvent::Kind::topic_gone)
        source.history.gone.insert(question.topic);
    }
  }
  const auto counts_now = finder_.partition_counts(source);
  if (!counts_now && counts_now.error().code != ErrorCode::not_found &&
      counts_now.error().code != ErrorCode::refused)
    return std::nullopt;
  const std::string reason = why_hold(source, counts_now);
  const bool fits = reason.empty();
  if (!source.history.truncated.empty()) advise_on_truncation(source);
  if (!source.history.broken.empty() || (fits && !check_topics(source))) return std::nullopt;
  if (fits) answer_questions(source);
  if (!source.history.broken.empty()) return std::nullopt;
  if (fits && source.state == Source::State::running) return counts_now.value();
  if (fits == (source.state == Source::State::running)) return std::nullopt;
  if (!fits) ctx_.lanes->hold_source(source.index);
  if (fits && source.awaited_type.empty()) ctx_.lanes->resume_sources({source.index});
  source.set_state(fits ? Source::State::running : Source::State::held, reason);
  return std::nullopt;
}

// Returns true if no topic has been recreated or truncated since it was read. Returns false if one has, or if
// the brokers do not respond.
bool TopicWatch::check_topics(Source& source) {
  for (const std::string& topic : source.topics) {
    switch (is_same(source, topic)) {
      case Same::yes:
        source.history.gone.erase(topic);
        break;
      case Same::no:
        hold_recreated_topic(source, topic);
        return false;
      case Same::unanswered:
        return false;
    }
    if (!check_not_truncated(source, topic)) return false;
  }
  return true;
}

// Determines from the partitions' logs whether the topic was recreated. If the topic was temporarily missing
// and the logs are inconclusive, it is treated as recreated, unless nothing was read from it or it has only
// older records. In those cases it has at most been truncated.
TopicWatch::Same TopicWatch::is_same(Source& source, const std::string& topic) {
  // A log can be compared only if its identity was known before this request, because the new answers
  // describe the topic as it is now.
  std::vector<bool> comparable;
  for (const LogIdentity& log : source.history.logs) comparable.push_back(log.is_known());
  const auto found = ask(source, topic, source.history.logs);
  if (!found) return Same::unanswered;
  for (std::size_t i = 0; i < found->size(); ++i) {
    if ((*found)[i].answer != LogAnswer::another) continue;
    const auto marks = ctx_.topics->watermarks(topic, source.partitions[i].partition, request_timeout);
    if (!marks) return Same::unanswered;
    // A log that still begins with older records has only been truncated.
    if ((*found)[i].first <= marks.value().low) return Same::no;
  }
  if (!source.history.gone.contains(topic)) return Same::yes;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    if (!is_read_of(plan, topic) || (comparable[i] && (*found)[i].answer == LogAnswer::same)) continue;
    const auto marks = ctx_.topics->watermarks(topic, plan.partition, request_timeout);
    if (!marks) return Same::unanswered;
    const Offset next{plan.counters->position.load(std::memory_order_relaxed)};
    if (next <= marks.value().low) continue;  // nothing was read from this partition
    if (!comparable[i] || marks.value().high == marks.value().low) return Same::no;
  }
  return Same::yes;
}

// Sends each partition's `LogIdentity` query to the brokers. Returns the findings by partition, or nullopt if
// the brokers do not respond.
std::optional<std::vector<TopicWatch::LogFinding>> TopicWatch::ask(const Source& source,
                                                                   const std::string& topic,
                                                                   std::vector<LogIdentity>& logs) const {
  std::vector<kafka::PartitionTime> times;
  std::vector<std::size_t> asked;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    if (!plan.is_read_here()) logs[i] = LogIdentity();
    if (!is_read_of(plan, topic)) continue;
    const Offset next{plan.counters->position.load(std::memory_order_acquire)};
    const std::int64_t last = plan.counters->last_timestamp.load(std::memory_order_relaxed);
    const auto time = logs[i].question(last < 0 ? std::nullopt : std::optional(last), next);
    if (!time) continue;
    times.push_back({plan.partition, *time});
    asked.push_back(i);
  }
  const auto answers = ctx_.topics->first_since(topic, times, request_timeout);
  if (!answers) return std::nullopt;
  std::vector<LogFinding> found(source.partitions.size());
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const std::optional<Offset> first = answers.value()[i];
    found[asked[i]] = {logs[asked[i]].answer(first), first.value_or(Offset{0})};
  }
  return found;
}

// Returns true if the topic still contains the records that had been read at the previous check. The query is
// then updated, so that the next check covers the records read since.
bool TopicWatch::check_not_truncated(Source& source, const std::string& topic) {
  const auto found = ask(source, topic, source.history.ends);
  if (!found) return false;
  std::map<std::size_t, Offset> lost;
  for (std::size_t i = 0; i < found->size(); ++i) {
    if ((*found)[i].answer == LogAnswer::another) lost[i] = (*found)[i].first;
  }
  if (!lost.empty()) {
    hold_truncated_topic(source, topic, std::move(lost));
    return false;
  }
  bool has_grown = false;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    if (!is_read_of(plan, topic) || source.history.ends[i].asked_at() == Offset{plan.counters->position})
      continue;
    source.history.ends[i] = LogIdentity();
    has_grown = true;
  }
  return !has_grown || ask(source, topic, source.history.ends).has_value();
}

// If the brokers do not report the new topic's start offsets, nothing changes and the check is retried.
void TopicWatch::hold_recreated_topic(Source& source, const std::string& topic) {
  std::map<std::size_t, Offset> lows;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    if (!is_read_of(source.partitions[i], topic)) continue;
    const auto marks = ctx_.topics->watermarks(topic, source.partitions[i].partition, request_timeout);
    if (!marks) return;
    lows[i] = marks.value().low;
  }
  {
    // The partitions' issues are dropped, because their advice would distract from the seek that fixes all
    // of them.
    const std::lock_guard lock(source.mutex);
    source.issues.forget_topic(topic);
  }
  ctx_.lanes->hold_source(source.index);
  for (const auto& [index, low] : lows) {
    source.history.broken.insert(name_of(topic, source.partitions[index].partition));
    reset_partition(source, source.partitions[index], low);
  }
  source.set_state(
      Source::State::held,
      fmt::format("topic {} was deleted and recreated while it was being read, so its offsets now refer to "
                  "other records: {}; {}",
                  topic, step_after_loss(source, lows),
                  source.is_durable() ? reset_step(source.config->name)
                                      : "or restart the host, which loses the states"));
}

// Returns the offset of the first record that is newer than `last_ms`, or else the partition's end. The
// result is at most `next`.
std::optional<Offset> TopicWatch::first_new(const std::string& topic, Partition partition,
                                            std::int64_t last_ms, Offset next) const {
  // The end is requested first, since a record may arrive between the two requests.
  const auto marks = ctx_.topics->watermarks(topic, partition, request_timeout);
  if (!marks) return std::nullopt;
  const Offset end = std::min(marks.value().high, next);
  if (last_ms < 0) return end;
  const std::vector<kafka::PartitionTime> times{{partition, last_ms + 1}};
  const auto firsts = ctx_.topics->first_since(topic, times, request_timeout);
  if (!firsts) return std::nullopt;
  return std::min(firsts.value().front().value_or(end), end);
}

// Handles a topic in which some partitions were truncated below the consumed position, and may already have
// new records at those offsets. `lost` has the first such offset of each partition. If the brokers do not
// report the end offsets of the other partitions, nothing changes and the check is retried. The advice
// follows at the next check, when the lanes have stopped and have reported the other truncated partitions.
void TopicWatch::hold_truncated_topic(Source& source, const std::string& topic,
                                      std::map<std::size_t, Offset> lost) {
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const engine::PartitionPlan& plan = source.partitions[i];
    if (!is_read_of(plan, topic) || lost.contains(i)) continue;
    const auto marks = ctx_.topics->watermarks(topic, plan.partition, request_timeout);
    if (!marks) return;
    const Offset next{plan.counters->position};
    if (marks.value().high >= next) continue;
    const auto first = first_new(topic, plan.partition, plan.counters->last_timestamp, next);
    if (!first) return;
    lost[i] = *first;
  }
  if (lost.empty()) return;
  ctx_.lanes->hold_source(source.index);
  for (const auto& [index, first] : lost) note_truncation(source, index, {first});
  source.set_state(Source::State::held, truncation_cause(source));
}

// Called at each check until the truncated partitions have had their seek. A consumer's report is exact, so
// it replaces an offset that follows from timestamps.
void TopicWatch::advise_on_truncation(Source& source) const {
  {
    const std::lock_guard lock(source.mutex);
    for (const engine::PartitionEvent& question : source.issues.questions()) {
      if (const auto index = truncated_partition(source, question))
        note_truncation(source, *index, {.first = question.next, .is_validated = true});
    }
    // Their own advice would distract from the seek that fixes all of them.
    for (const auto& [index, truncation] : source.history.truncated)
      forget_issues(source, source.partitions[index]);
  }
  std::map<std::size_t, Offset> firsts;
  bool may_be_recreated = false;
  for (auto& [index, truncation] : source.history.truncated) {
    const engine::PartitionPlan& plan = source.partitions[index];
    firsts[index] = truncation.first;
    may_be_recreated = may_be_recreated || !was_read(source, plan.topic);
    if (!std::exchange(truncation.is_reader_told, true)) reset_partition(source, plan, truncation.first);
  }
  auto processed = ends_of_processed(source);
  if (!processed) return;
  source.set_state(
      Source::State::held,
      fmt::format("{}; {}{}", truncation_cause(source),
                  step_after_truncation(source, firsts, std::move(*processed)),
                  may_be_recreated ? "; if the topic was recreated, seek --to earliest instead" : ""));
}

// If the leader's epoch has not changed, the lanes consume the new log until a check notices. The last
// consumed record then is among the new ones, which its timestamp shows. Returns the positions of such
// partitions, or nullopt if the brokers do not respond.
std::optional<std::map<std::size_t, Offset>> TopicWatch::ends_of_processed(const Source& source) const {
  std::map<std::size_t, Offset> ends;
  for (const std::string& topic : source.topics) {
    std::vector<std::size_t> asked;
    std::vector<kafka::PartitionTime> times;
    for (const auto& [index, truncation] : source.history.truncated) {
      const engine::PartitionPlan& plan = source.partitions[index];
      const std::int64_t last_ms = plan.counters->last_timestamp;
      if (plan.topic != topic || truncation.is_validated || last_ms < 0) continue;
      asked.push_back(index);
      times.push_back({plan.partition, last_ms});
    }
    if (asked.empty()) continue;
    const auto lasts = ctx_.topics->first_since(topic, times, request_timeout);
    for (kafka::PartitionTime& time : times) ++time.timestamp_ms;
    const auto newer = ctx_.topics->first_since(topic, times, request_timeout);
    if (!lasts || !newer) return std::nullopt;
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const std::optional<Offset> last = lasts.value()[i];
      const Offset position{source.partitions[asked[i]].counters->position};
      if (last && last != newer.value()[i] && *last >= source.history.truncated.at(asked[i]).first &&
          *last < position)
        ends[asked[i]] = position;
    }
  }
  return ends;
}

void TopicWatch::answer_questions(Source& source) {
  std::vector<engine::PartitionEvent> questions;
  {
    const std::lock_guard lock(source.mutex);
    questions = source.issues.take_questions();
  }
  for (engine::PartitionEvent& question : questions) {
    if (source.history.broken.empty() && answer(source, question)) continue;
    const std::lock_guard lock(source.mutex);
    source.issues.ask_again(std::move(question));
  }
}

// Whether any record of the topic has been consumed since the host started.
bool TopicWatch::was_read(const Source& source, const std::string& topic) {
  return std::any_of(source.partitions.begin(), source.partitions.end(), [&topic](const auto& plan) {
    return plan.topic == topic && plan.counters->in.load(std::memory_order_relaxed) > 0;
  });
}

// Handles a consumer's report of a truncation at `first`. The validation fails in a recreated topic too,
// which has no record that is as old as the last consumed one.
void TopicWatch::hold_validated(Source& source, std::size_t index, Offset first) {
  const engine::PartitionPlan& plan = source.partitions[index];
  const auto marks = ctx_.topics->watermarks(plan.topic, plan.partition, request_timeout);
  const auto newer =
      first_new(plan.topic, plan.partition, plan.counters->last_timestamp, Offset{plan.counters->position});
  if (!marks || !newer) return;
  if (*newer <= marks.value().low) source.history.gone.insert(plan.topic);
  const Same same = is_same(source, plan.topic);
  if (same == Same::no) hold_recreated_topic(source, plan.topic);
  if (same == Same::yes) hold_truncated_topic(source, plan.topic, {{index, first}});
}

// Returns false if the question remains open, for example because Kafka does not provide the information
// needed for an answer.
bool TopicWatch::answer(Source& source, const engine::PartitionEvent& question) {
  if (const auto index = truncated_partition(source, question)) {
    hold_validated(source, *index, question.next);
    return false;  // the advice is derived from it
  }
  const std::string name = name_of(question.topic, question.partition);
  OffsetVerdict verdict{OffsetVerdict::Kind::resume, question.next, 0, {}};
  bool has_diverged = question.kind == engine::PartitionEvent::Kind::stopped;
  if (has_diverged) verdict = {.at = {}, .reason = question.reason};
  if (question.kind == engine::PartitionEvent::Kind::offset_gone) {
    const auto marks = ctx_.topics->watermarks(question.topic, question.partition, request_timeout);
    if (!marks) return false;
    if (question.next > marks.value().high && was_read(source, question.topic)) {
      // The partition ends before the consumed position, so the topic is treated as if it had been missing.
      source.history.gone.insert(question.topic);
      const Same same = is_same(source, question.topic);
      if (same == Same::unanswered) return false;
      same == Same::no ? hold_recreated_topic(source, question.topic)
                       : hold_truncated_topic(source, question.topic, {});
      return !source.history.broken.empty();
    }
    verdict = judge_offset(question.next, marks.value(), *source.config, source.is_durable());
    has_diverged = source.is_durable() && question.next > marks.value().high;
  }
  if (has_diverged) {
    const auto first =
        first_new(question.topic, question.partition, question.missing_ms.value_or(-1), question.next);
    if (!first) return false;
    verdict.reason += fmt::format(
        "; {}; that offset follows from the timestamps, so if the topic was recreated with only new records, "
        "seek --to earliest instead; {}",
        seek_step(source.config->name, {{name, *first}}), reset_step(source.config->name));
  }
  if (!verdict.reason.empty()) spdlog::error("source {}: {}: {}", source.config->name, name, verdict.reason);
  {
    const std::lock_guard lock(source.mutex);
    if (!source.issues.is_current(question)) return true;
    if (verdict.kind == OffsetVerdict::Kind::hold) {
      source.issues.explain(question, verdict.reason);
      return true;
    }
    source.issues.resolve(question);
  }
  for (const engine::PartitionPlan& plan : source.partitions) {
    if (plan.topic != question.topic || plan.partition != question.partition) continue;
    source.send_to_reader(
        plan, [topic = plan.topic, partition = plan.partition,
               at = verdict.at](engine::SourceReader& reader) { reader.resume_at(topic, partition, at); });
  }
  return true;
}

}  // namespace shoal::sources
