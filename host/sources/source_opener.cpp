#include "host/sources/source_opener.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>

#include "host/modules/type_state.hpp"
#include "host/sources/oldest_records.hpp"
#include "host/sources/source_message.hpp"
#include "host/sources/source_outline.hpp"

namespace shoal::sources {

namespace {

constexpr std::chrono::seconds logs_timeout{2};  // for shard logs that determine the partitioner

bool is_refusal(ErrorCode code) {
  return code == ErrorCode::not_found || code == ErrorCode::refused || code == ErrorCode::bad_config;
}

}  // namespace

// A waiting source is retried with backoff, because the cause may persist and frequent requests would only
// add load to a struggling broker.
void SourceOpener::try_to_open(Source& source, std::uint64_t random) {
  if (!source.opening.is_due(Clock::now())) return;
  const bool has_type = parts_.types.is_loaded(source.config->type);
  if (const auto opened = open(source); !opened) {
    source.opening.failed(Clock::now(), random);
    const auto refusal = has_type ? Source::OpenFailure::misconfigured : Source::OpenFailure::type_missing;
    source.open_failure = is_refusal(opened.error().code) ? refusal : Source::OpenFailure::transient;
    source.set_state(Source::State::waiting, opened.error().message);
  } else {
    source.opening.succeeded();
  }
}

Result<void> SourceOpener::open(Source& source) {
  const config::Source& config = *source.config;
  SHOAL_TRY(message, parts_.types.require_message(source));
  SHOAL_TRY(generation, parts_.types.require_generation(config.type));
  source.has_state = modules::has_state(*generation);
  SHOAL_TRYV(parts_.finder.find_topics(source));
  SHOAL_TRY(counts, parts_.finder.partition_counts(source));
  SHOAL_TRY(shard_count, parts_.shards.shards_for(source, counts));
  SHOAL_TRYV(parts_.outputs.require_outputs(source, shard_count));
  std::vector<PartitionRange> all;
  for (const auto& [topic, count] : counts) all.push_back({topic, 0, count});
  // This must precede opening the type, because each shard looks up its partitions as soon as its log is
  // open.
  SHOAL_TRY(partitions, parts_.starts.plan_partitions(source, all, config.start));
  SHOAL_TRYV(ctx_.budget().check(config, partitions.size()));
  SHOAL_TRY(open_type, parts_.types.require_type(source, shard_count));
  {
    const std::lock_guard lock(source.mutex);
    source.partitions = std::move(partitions);
    source.counts = counts;
    source.awaited_type = config.type;
    source.type = std::move(open_type);
  }
  ctx_.lanes->hold_source(source.index);
  source.start_search.first_counts = std::move(counts);
  source.message = message;
  source.refresh_due = Clock::now() + std::chrono::milliseconds(config.topic_refresh_interval_ms);
  source.history.gone.clear();
  source.history.logs.assign(source.partitions.size(), LogIdentity());
  source.history.ends = source.history.logs;
  publish_outline(source);
  give_to_lanes(source, source.partitions);
  parts_.types.make_addressable(source.type, logs_timeout);
  source.set_state(Source::State::running, "");
  // The source is held until `start_reading`, and the type's messages need not wait for this.
  source.expects_misplaced |= begins_with_misplaced(source);
  publish_outline(source);
  return success();
}

// A source is paused until the types that it may address are open, because a turn that sends to an unopened
// type fails. The sources of a join start together, because it does not wait for a source that is held.
void SourceOpener::start_reading(const Sources& sources) const {
  std::map<std::string, std::string> awaited_by_type;
  std::vector<engine::SourceIndex> ready;
  for (const auto& source : sources) {
    if (source->awaited_type.empty()) continue;
    const std::string& type = source->config->type;
    const auto is_opening = [&type](const auto& other) {
      return other->config->type == type && other->state == Source::State::waiting && !other->is_refused();
    };
    const auto [awaited, is_first] = awaited_by_type.try_emplace(type);
    if (is_first) {
      const bool joins = source->type_settings().source_order == "timestamp";
      awaited->second =
          joins && std::ranges::any_of(sources, is_opening) ? type : parts_.types.awaited_type(*source);
    }
    if (awaited->second.empty() && source->state == Source::State::running) ready.push_back(source->index);
    const std::lock_guard lock(source->mutex);
    source->awaited_type = awaited->second;
  }
  if (!ready.empty()) ctx_.lanes->resume_sources(ready);
  for (const auto& source : sources) {
    if (source->outline.is_starting && source->awaited_type.empty()) publish_outline(*source);
  }
}

void SourceOpener::read_new_partitions(Source& source, const PartitionCounts& counts) {
  read_added_partitions(source, counts);
  refresh_topics(source);
}

// The type keeps its shard count, so keys that producers now send to other partitions are treated as
// misplaced. A partition that cannot be read yet is retried at the next check.
void SourceOpener::read_added_partitions(Source& source, const PartitionCounts& counts) {
  std::vector<PartitionRange> ranges;
  for (const auto& [topic, count] : counts) {
    if (count > source.counts[topic]) ranges.push_back({topic, source.counts[topic], count});
  }
  if (ranges.empty()) return;
  if (const auto added = read_more(source, ranges); !added) {
    spdlog::warn("source {}: the new partitions of topic {} are not being consumed yet: {}",
                 source.config->name, ranges.front().topic, added.error().message);
  }
}

void SourceOpener::refresh_topics(Source& source) {
  if (source.patterns.empty() || Clock::now() < source.refresh_due) return;
  const auto found = parts_.finder.new_topics(source);
  if (!found) return source.progress->searched_topics(found.error().message, Clock::now());
  if (const std::vector<PartitionRange>& ranges = found.value(); !ranges.empty()) {
    if (const auto added = read_more(source, ranges); !added) {
      return source.progress->searched_topics(
          fmt::format("topic {} is not read yet: {}", ranges.front().topic, added.error().message),
          Clock::now());
    }
  }
  source.progress->searched_topics("", Clock::now());
  source.refresh_due = Clock::now() + std::chrono::milliseconds(source.config->topic_refresh_interval_ms);
}

Result<void> SourceOpener::read_more(Source& source, const std::vector<PartitionRange>& ranges) {
  const Partition added{static_cast<std::int32_t>(ranges.front().first)};
  SHOAL_TRY(partitions, parts_.starts.plan_partitions(
                            source, ranges, StartOffsets::start_of(source, ranges.front().topic, added)));
  {
    const std::lock_guard lock(source.mutex);
    for (const PartitionRange& range : ranges) {
      if (std::ranges::count(source.topics, range.topic) == 0) source.topics.push_back(range.topic);
      source.counts[range.topic] = range.end;
    }
    source.partitions.insert(source.partitions.end(), partitions.begin(), partitions.end());
  }
  source.history.logs.resize(source.partitions.size());
  source.history.ends.resize(source.partitions.size());
  publish_outline(source);
  give_to_lanes(source, partitions);
  for (const auto& [topic, first, end] : ranges) {
    spdlog::info("source {}: now also reads partitions {} to {} of topic {}", source.config->name, first,
                 end - 1, topic);
  }
  return success();
}

void SourceOpener::give_to_lanes(const Source& source, const std::vector<engine::PartitionPlan>& partitions) {
  CommitNote last_note = note_;
  last_note.has_ended = true;
  engine::SourcePlan plan;
  plan.source = source.index;
  plan.name = source.config->name;
  plan.group = source.config->group;
  plan.type = source.type->number;
  plan.message = source.message;
  plan.preparation = preparation_of(*source.config);
  plan.time = source.config->time;
  plan.connections = source.progress->connections();
  plan.assignment = source.assignment;
  plan.commits = source.config->offsets == config::OffsetStorage::group;
  plan.misplaced = source.misplaced_records();
  plan.refuses_crashing = source.config->crashing_records == "refuse";
  plan.commit_note = text_of(note_);
  plan.last_commit_note = text_of(last_note);
  plan.commit_interval = std::chrono::milliseconds(source.config->commit_interval_ms);
  plan.commit_records = source.config->commit_records;
  plan.in_flight_records_max = source.config->in_flight_records_max;
  // The memory is divided among all partitions, because a failover may bring them all to this host.
  const std::size_t partition_count = std::max<std::size_t>(source.partitions.size(), 1);
  const auto lane_count =
      std::min<std::size_t>({ctx_.lanes->count(), source.type->shard_count, partition_count});
  plan.prefetch_bytes_max = ctx_.budget().prefetch_bytes() / lane_count;
  plan.partitions_per_lane = (partition_count + lane_count - 1) / lane_count;
  plan.waiting_bytes_max = ctx_.budget().waiting_bytes() / partition_count;
  plan.partitions = partitions;
  ctx_.lanes->open_source(*source.type, std::move(plan));
}

}  // namespace shoal::sources
