#include "host/sources/output_watch.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/engine/turns/topic_retention.hpp"

namespace shoal::sources {

namespace {

constexpr std::uint32_t lazy_topic_partitions = 1;  // dead letters are rare
// How long produced records may remain unacknowledged. This is longer than a typical leader change or broker
// restart.
constexpr std::chrono::milliseconds output_timeout{10'000};

// An exactly-once output also waits behind its shard's outputs to other topics, and for its transaction.
std::string_view unacknowledged_step(const OutputTopics& outputs) {
  return outputs.has_exactly_once
             ? "if the check `journal` reports waiting outputs, it has the cause, which may be another "
               "topic; otherwise "
             : "";
}

}  // namespace

OutputWatch::OutputWatch(const SourceContext& ctx, const base::Alarm& alarm)
    : ctx_(ctx),
      alarm_(alarm),
      timeout_(std::min(output_timeout, std::chrono::milliseconds(ctx.config->node.progress_warning_ms))) {}

Result<void> OutputWatch::require_outputs(const Source& source, std::uint32_t partition_count) {
  for (const std::string& topic : source.topics) {
    const auto letters = dead_letter_topic(*source.config, topic);
    if (!letters || source.config->offsets == config::OffsetStorage::none) continue;
    const auto found_count = ctx_.topics->partition_count(*letters, request_timeout);
    if (found_count) continue;
    if (found_count.error().code != ErrorCode::not_found) return found_count.error();
    if (const auto created = create_letter_topic(*letters, partition_count); !created) {
      return error(ErrorCode::refused,
                   "dead-letter topic {} does not exist and could not be created ({}): create it, or set "
                   "dead_letter_topic = \"\" to only count and log dead letters",
                   *letters, created.error().message);
    }
    spdlog::info("source {}: dead-letter topic {} was created with {} partitions", source.config->name,
                 *letters, partition_count);
  }
  SHOAL_TRYV(require_sinks());
  return retentions_.poll(std::chrono::steady_clock::now());
}

Result<void> OutputWatch::create_letter_topic(const std::string& topic, std::uint32_t partition_count) const {
  return ctx_.topics->create_topic({.name = topic,
                                    .partitions = partition_count,
                                    .replicas = ctx_.config->journal.kafka_replication_factor,
                                    .optional_settings = letter_topic_settings()},
                                   request_timeout);
}

// The host's producers create no topics, but the brokers may be configured to create a missing sink's.
Result<void> OutputWatch::require_sink(const std::string& topic) {
  const auto found_count = ctx_.topics->partition_count(topic, request_timeout);
  if (found_count) return success();
  if (found_count.error().code == ErrorCode::not_found && !requested_sinks_.contains(topic) &&
      ctx_.topics->request_auto_creation(topic, request_timeout))
    requested_sinks_.insert(topic);
  return found_count.error();
}

Result<void> OutputWatch::require_sinks() {
  const auto outputs = ctx_.outputs->get();
  Result<void> first = success();
  for (const engine::OutputIndex sink : outputs->names.sinks()) {
    const Result<void> found = require_sink(outputs->topics[sink]);
    if (found) continue;
    if (first) first = error(found.error().code, "sink {}: {}", outputs->names[sink], found.error().message);
    if (found.error().code != ErrorCode::not_found) break;
  }
  return first;
}

OutputTotals OutputWatch::totals_of(std::size_t output) const {
  OutputTotals totals;
  for (std::uint32_t lane = 0; lane < ctx_.lanes->count(); ++lane) {
    const auto& counters = ctx_.lanes->lane(LaneIndex{lane}).counters().outputs[output];
    // Completions are read before starts, so that the difference is never negative.
    totals.acknowledged += counters.acknowledged.load(std::memory_order_acquire);
    totals.failed += counters.failed.load(std::memory_order_acquire);
    totals.emitted += counters.emitted.load(std::memory_order_acquire);
  }
  return totals;
}

void OutputWatch::poll() {
  const auto now = ProgressWatch::Clock::now();
  static_cast<void>(retentions_.poll(now));  // the sources and the watches report the same causes
  const std::string unreached = ctx_.producer->connection_failure();
  const auto create = [this](const std::string& topic) {
    return create_letter_topic(topic, lazy_topic_partitions);
  };
  const auto outputs = ctx_.outputs->get();
  watches_.resize(outputs->topics.size(), ProgressWatch(timeout_));
  std::string reason;
  for (engine::OutputIndex i = 0; i < watches_.size() && !alarm_.is_stopping(); ++i) {
    const OutputTotals totals = totals_of(i);
    const std::uint64_t reported = totals.acknowledged + totals.failed;
    ProgressWatch& watch = watches_[i];
    watch.update(totals.emitted - reported, reported, now);
    const bool may_be_missing = totals.emitted > 0 && totals.acknowledged == 0 && unreached.empty();
    if (may_be_missing && !outputs->names.is_dead_letters(i))
      static_cast<void>(require_sink(outputs->topics[i]));
    // A source's dead-letter topic has existed, but letters that fail or are stuck may mean that it is gone.
    const bool is_letters = outputs->names.is_dead_letters(i);
    std::string missing;
    if (outputs->lazy.contains(i) || (is_letters && totals.failed > 0))
      missing = lazy_topics_.try_emplace(i, outputs->topics[i]).first->second.poll(totals, create);
    if (!missing.empty()) {
      reason += (reason.empty() ? "" : "; ") + missing;
      continue;
    }
    if (watch.stuck() == 0) continue;
    if (is_letters && unreached.empty()) static_cast<void>(create(outputs->topics[i]));
    reason += fmt::format(
        "{}{}: none of {} records in flight has been acknowledged for {} s; {}{}check that its partitions "
        "have "
        "leaders and at least min.insync.replicas in-sync replicas",
        reason.empty() ? "topic " : "; topic ", outputs->topics[i], watch.stuck(), watch.quiet().count(),
        unreached.empty() ? "" : unreached + "; ", unacknowledged_step(*outputs));
  }
  const std::lock_guard lock(mutex_);
  if (reason_.empty() && !reason.empty()) spdlog::warn("{}", reason);
  reason_ = std::move(reason);
}

management::Check OutputWatch::check() const {
  using management::Severity;
  management::Check outputs{"outputs"};
  const auto fatal = ctx_.producer->fatal_error();
  const std::lock_guard lock(mutex_);
  if (fatal) {
    outputs.add(Severity::fatal, {.code = "producer_failed", .cause = fatal->message});
  } else {
    outputs.add(Severity::unhealthy, {.code = "slow_sink", .cause = reason_});
  }
  for (std::uint32_t lane = 0; lane < ctx_.lanes->count(); ++lane) {
    const engine::LaneCounters& counters = ctx_.lanes->lane(LaneIndex{lane}).counters();
    outputs.add(Severity::unhealthy,
                {.code = "dead_letters_rejected", .cause = counters.retained_letters.text()});
  }
  const auto topics = ctx_.outputs->get();
  for (const engine::OutputIndex sink : topics->names.sinks()) {
    const auto& retention = topics->names.timing(sink).retention;
    const auto [held, given_up] = retention ? retention->untracked() : engine::TopicRetention::Untracked{};
    if (held == 0) continue;
    outputs.add(Severity::unhealthy,
                {.code = "outputs_held",
                 .cause = fmt::format("sink '{}' holds {} in memory, and has had to send {}",
                                      topics->names[sink], held, given_up)});
  }
  return outputs;
}

}  // namespace shoal::sources
