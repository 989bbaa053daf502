#include "host/sources/start_offsets.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/sources/commit_note.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/saved_seeks.hpp"
#include "shoal/abi/offsets.h"

namespace shoal::sources {

namespace {

// The timeout for looking up offsets by timestamp.
constexpr std::chrono::seconds times_timeout{5};

Error beyond(const std::string& topic, std::uint32_t partition, std::uint32_t count, const char* key) {
  return error(ErrorCode::bad_config,
               "topic {} has {} partitions, but {} names partition {}: correct it with 'shoal apply'", topic,
               count, key, partition);
}

// Explains why a partition is not read if the group has an offset for it but the journal has none.
std::string lost_reason(const config::Source& source, Offset committed) {
  const std::string reprocess =
      source.joins_group()
          ? fmt::format("delete the group's offsets for source {} and restart the host", source.name)
          : fmt::format("set start = \"earliest\" in source {} with 'shoal apply'", source.name);
  return fmt::format(
      "group {} has committed offset {}, but the journal of type {} has no offset for this partition: either "
      "the journal was lost with its states, or the type was not durable before; {} to reprocess all "
      "records, "
      "or apply lost_journal = \"continue\" to resume {} with empty states",
      source.group, committed.value, source.type, reprocess,
      source.start == config::Start::latest && !source.joins_group() ? "at the end" : "at that offset");
}

ModuleOffsets::Starts configured_starts(const config::Source& source,
                                        const std::vector<kafka::TopicPartition>& partitions) {
  ModuleOffsets::Starts own(partitions.size());
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    for (const config::StartOffset& start : source.start_offsets) {
      if (start.topic != partitions[i].topic) continue;
      if (static_cast<std::int32_t>(start.partition) == partitions[i].partition.value) {
        own[i] = Offset{start.offset};
      }
    }
  }
  return own;
}

// Returns the partitions within `ranges` that the source is configured to read.
Result<std::vector<kafka::TopicPartition>> chosen(const config::Source& source,
                                                  const std::vector<PartitionRange>& ranges) {
  std::vector<kafka::TopicPartition> partitions;
  for (const auto& [topic, first, end] : ranges) {
    for (const std::uint32_t partition : source.partitions) {
      if (partition >= end) return beyond(topic, partition, end, "partitions");
    }
    for (const config::StartOffset& start : source.start_offsets) {
      if (start.topic == topic && start.partition >= end)
        return beyond(topic, start.partition, end, "start_offsets");
    }
    for (std::uint32_t partition = first; partition < end; ++partition) {
      if (!source.partitions.empty() && std::ranges::count(source.partitions, partition) == 0) continue;
      partitions.push_back({topic, Partition{static_cast<std::int32_t>(partition)}});
    }
  }
  return partitions;
}

}  // namespace

// Start offsets from the configuration or from a module take precedence over offsets from Kafka.
Result<ModuleOffsets::Starts> StartOffsets::own_starts(const config::Source& source,
                                                       const std::vector<kafka::TopicPartition>& partitions) {
  if (source.notified_module().empty()) return configured_starts(source, partitions);
  return module_offsets_.starts({source.notified_module(), source.name, partitions});
}

Result<std::vector<StartOffsets::Beginning>> StartOffsets::beginnings(
    const Source& of, std::vector<kafka::TopicPartition> partitions, const ModuleOffsets::Starts& own,
    config::Start start) const {
  const config::Source& source = *of.config;
  if (!ctx_.lanes->paused_sources().contains(source.name)) forget_seeks(*of.snapshot, source.name);
  SHOAL_TRY(seeks, saved_seeks(*of.snapshot, source.name));
  kafka::StartQuestion question{std::nullopt, std::move(partitions), start, source.start_time_ms};
  if (source.offsets == config::OffsetStorage::group) question.group = source.group;
  SHOAL_TRY(starts, ctx_.topics->start_offsets(
                        question, start == config::Start::time ? times_timeout : request_timeout));
  const bool is_durable = of.is_durable();
  const bool asks_journal = is_durable && source.lost_journal == "hold";
  const bool is_newly_durable = std::ranges::count(of.snapshot->newly_durable, source.type) > 0;
  std::vector<Beginning> all;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::optional<Offset> committed = starts[i].committed;
    Beginning& one = all.emplace_back(Beginning{own[i].value_or(starts[i].start), committed, ""});
    if (const auto seek = seeks.find({question.partitions[i].topic, starts[i].partition});
        seek != seeks.end()) {
      one.start = seek->second;
      continue;
    }
    // Without a state, a type needs no earlier record. Only a lost log could have held unsent outputs.
    const bool has_lost_nothing = !of.has_state && (is_newly_durable || !read_commit_note(starts[i].note));
    if (source.joins_group()) {
      // Another member may have had the partition, so `start` applies only if no offset is stored, and only
      // a Shoal host's commit shows that a journal was lost.
      if (own[i] || committed) one.floor = one.start = own[i] ? *own[i] : *committed;
      if (asks_journal && !has_lost_nothing && !own[i] && committed > Offset{0} &&
          read_commit_note(starts[i].note))
        one.lost_reason = lost_reason(source, *committed);
      continue;
    }
    if (!committed) continue;
    one.is_reset = is_durable && !read_commit_note(starts[i].note);
    // `latest` overrides another program's offsets, but is no consent to the loss of a host's journal.
    const bool resumes =
        start == config::Start::committed || (start == config::Start::latest && !one.is_reset);
    if (asks_journal && resumes && !has_lost_nothing && !own[i] && *committed > Offset{0})
      one.lost_reason = lost_reason(source, *committed);
    // Another member may have read up to the committed offset and then died. For a durable type, the shard's
    // log has the position instead.
    if (is_durable ? is_newly_durable && !of.has_state : ctx_.is_in_cluster()) one.start = *committed;
  }
  return all;
}

// In a cluster or a consumer group, these start offsets are not used for reading, because each partition
// requests its offset again when it arrives. Only `lost_reason` matters: it keeps a shard with an empty log
// closed.
Result<std::vector<engine::PartitionPlan>> StartOffsets::plan_partitions(
    const Source& source, const std::vector<PartitionRange>& ranges, config::Start start) {
  const config::Source& config = *source.config;
  SHOAL_TRY(partitions, chosen(config, ranges));
  const bool arrives_later = ctx_.is_in_cluster() || config.joins_group();
  SHOAL_TRY(own, arrives_later ? Result<ModuleOffsets::Starts>(configured_starts(config, partitions))
                               : own_starts(config, partitions));
  SHOAL_TRY(starts, beginnings(source, partitions, own, start));
  std::vector<kafka::StartOffset> earliest;
  if (start == config::Start::latest && source.is_durable() && !config.joins_group()) {
    SHOAL_TRY(found, ctx_.topics->start_offsets({std::nullopt, partitions, config::Start::earliest},
                                                request_timeout));
    earliest = std::move(found);
  }
  std::vector<engine::PartitionPlan> plans;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const auto& [topic, partition] = partitions[i];
    const auto letters = dead_letter_topic(config, topic);
    engine::PartitionPlan plan{topic, partition, starts[i].start, std::nullopt,
                               std::make_shared<engine::PartitionCounters>()};
    plan.offsets_name = config.offsets_name;
    plan.is_named = std::ranges::count(config.topics, topic) > 0;
    if (letters) plan.dead_letters = ctx_.outputs->get()->dead_letters.at(*letters);
    plan.lost_reason = starts[i].lost_reason;
    if (!earliest.empty() && !own[i]) plan.start_if_added = earliest[i].start;
    plan.counters->committed = starts[i].committed.value_or(Offset{engine::unknown_offset}).value;
    if (starts[i].is_reset) plan.counters->reset_offset = starts[i].committed->value;
    plan.counters->position = plan.counters->next_commit = plan.start.value;
    if (arrives_later) plan.counters->forget_offsets();
    plans.push_back(std::move(plan));
  }
  return plans;
}

// A topic or partition that was added after the source started is read from the beginning even with `latest`,
// because all its records are newer than the source's start.
config::Start StartOffsets::start_of(const Source& source, const std::string& topic, Partition partition) {
  const auto first = source.start_search.first_counts.find(topic);
  const bool is_new = first == source.start_search.first_counts.end() ||
                      static_cast<std::uint32_t>(partition.value) >= first->second;
  return is_new && source.config->start == config::Start::latest ? config::Start::earliest
                                                                 : source.config->start;
}

// Finds start offsets for the partitions that have arrived with their shards and have none yet. Partitions
// with the same start policy share one request.
void StartOffsets::give_starts(Source& source, std::uint64_t random) {
  Source::StartSearch& search = source.start_search;
  if (!search.retry.is_due(Clock::now())) return;
  std::unique_lock lock(source.mutex);
  if (search.partitions.empty()) {
    for (const auto& [name, one] : source.awaiting_start) {
      const engine::PartitionEvent& first = search.partitions.empty() ? one : search.partitions.front();
      if (start_of(source, one.topic, one.partition) == start_of(source, first.topic, first.partition))
        search.partitions.push_back(one);
    }
  }
  if (search.partitions.empty()) return;
  lock.unlock();
  const auto found = search_starts(source);
  lock.lock();
  if (!found) {
    search.retry.failed(Clock::now(), random);
    source.start_lookup_error = found.error().message;
    // If a module has not answered yet, the same request is repeated later.
    if (found.error().code == ErrorCode::unavailable) return;
    spdlog::warn("source {}: {} partitions are waiting for their start offsets: {}", source.config->name,
                 search.partitions.size(), source.start_lookup_error);
    return search.partitions.clear();
  }
  search.retry.succeeded();
  source.start_lookup_error.clear();
  for (const engine::PartitionEvent& one : std::exchange(search.partitions, {})) {
    const auto waits = source.awaiting_start.find(name_of(one.topic, one.partition));
    if (waits != source.awaiting_start.end() && waits->second.assignment_id == one.assignment_id)
      source.awaiting_start.erase(waits);
  }
}

Result<void> StartOffsets::search_starts(const Source& source) {
  const std::vector<engine::PartitionEvent>& searched = source.start_search.partitions;
  std::vector<kafka::TopicPartition> partitions;
  partitions.reserve(searched.size());
  for (const engine::PartitionEvent& one : searched) partitions.push_back({one.topic, one.partition});
  const config::Start start = start_of(source, partitions.front().topic, partitions.front().partition);
  SHOAL_TRY(own, own_starts(*source.config, partitions));
  SHOAL_TRY(starts, beginnings(source, partitions, own, start));
  for (std::size_t i = 0; i < starts.size(); ++i) {
    ctx_.lanes->give_start(
        *source.type, partitions[i].partition,
        {source.index, searched[i].assignment_id, starts[i].start, starts[i].lost_reason, starts[i].floor});
  }
  return success();
}

void StartOffsets::release(const Source& source) {
  if (source.config->notified_module().empty()) return;
  ModuleOffsets::Question question{source.config->notified_module(), source.config->name, {}};
  std::vector<Offset> next;
  const std::lock_guard lock(source.mutex);
  for (const engine::PartitionPlan& plan : source.partitions) {
    if (!plan.is_read_here()) continue;
    question.partitions.push_back({plan.topic, plan.partition});
    next.emplace_back(plan.counters->next_commit.load(std::memory_order_relaxed));
  }
  if (!next.empty()) module_offsets_.release(question, next);
}

void StartOffsets::release(const Source& source, const engine::PartitionEvent& left) {
  const config::Source& config = *source.config;
  const bool is_lost = left.kind == engine::PartitionEvent::Kind::lost;
  if (config.notified_module().empty() || (!is_lost && left.next < Offset{0})) return;
  module_offsets_.release({config.notified_module(), config.name, {{left.topic, left.partition}}},
                          {is_lost ? Offset{SHOAL_OFFSET_UNKNOWN} : left.next});
}

}  // namespace shoal::sources
