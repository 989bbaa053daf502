#include "host/sources/topic_watch.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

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
    if (source.history.broken.erase(name) > 0) source.history.gone.erase(plan.topic);
  }
}

// A durable type's journal has the offsets of the old records, so a restart does not help it.
std::string step_after_loss(const Source& source, const std::map<std::size_t, Offset>& starts) {
  const config::Source& config = *source.config;
  if (!source.is_durable() && config.offsets == config::OffsetStorage::module)
    return fmt::format("stop the host, correct the offsets that module {} stores, and restart the host",
                       config.offsets_module);
  std::map<std::string, Offset> targets;
  for (const auto& [index, start] : starts)
    targets[name_of(source.partitions[index].topic, source.partitions[index].partition)] = start;
  return seek_step(config.name, targets);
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
  if (std::ranges::count(*found, LogAnswer::another, &LogFinding::answer) > 0) return Same::no;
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
  hold_until_seek(
      source, topic, lows,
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
// report the end offsets of the other partitions, nothing changes and the check is retried.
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
  const auto& [first, end] = *lost.begin();
  hold_until_seek(
      source, topic, lost,
      fmt::format("{}{} lost records that were already read, from offset {} on: a broker crashed, or an "
                  "out-of-sync replica became the leader; {}",
                  name_of(topic, source.partitions[first].partition),
                  lost.size() == 1 ? "" : fmt::format(" and {} more partitions", lost.size() - 1), end.value,
                  step_after_loss(source, lost)));
}

// `starts` has the offset at which the group resumes, by partition.
void TopicWatch::hold_until_seek(Source& source, const std::string& topic,
                                 const std::map<std::size_t, Offset>& starts, std::string reason) const {
  {
    // The partitions' issues are dropped, because their advice would distract from the seek that fixes all
    // of them.
    const std::lock_guard lock(source.mutex);
    source.issues.forget_topic(topic);
  }
  ctx_.lanes->hold_source(source.index);
  for (const auto& [index, start] : starts) {
    const engine::PartitionPlan& plan = source.partitions[index];
    source.history.broken.insert(name_of(topic, plan.partition));
    source.send_to_reader(plan,
                          [topic, partition = plan.partition, at = start](engine::SourceReader& reader) {
                            reader.reset_topic(topic, partition, at);
                          });
  }
  source.set_state(Source::State::held, std::move(reason));
}

void TopicWatch::answer_questions(Source& source) {
  std::vector<engine::PartitionEvent> questions;
  {
    const std::lock_guard lock(source.mutex);
    questions = source.issues.take_questions();
  }
  for (engine::PartitionEvent& question : questions) {
    if (answer(source, question)) continue;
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

// Returns false if Kafka does not provide the information needed for an answer.
bool TopicWatch::answer(Source& source, const engine::PartitionEvent& question) {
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
