// The part of SourceController that discovers a source's topics, by name or by pattern, at startup and later.
// It also checks that their partition counts match the type's shard count.
#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/config/source_consistency.hpp"
#include "host/config/type_settings.hpp"
#include "host/sources/source_controller.hpp"

namespace shoal::sources {

namespace {

bool contains(const std::vector<std::string>& all, const std::string& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

bool is_of_kafka_itself(const std::string& topic) {
  return topic == "__consumer_offsets" || topic == "__transaction_state";
}

std::string partitions_of(const std::string& topic, std::uint32_t count) {
  return fmt::format("topic {} has {} partitions", topic, count);
}

}  // namespace

// Whether a topic with `partition_count` partitions can feed `shard_count` shards. A durable type, and any
// type in a cluster, keeps its shard count when partitions are added to its topics. Workers need one
// partition each.
bool SourceController::takes(const config::Source& source, std::uint32_t partition_count,
                             std::uint32_t shard_count) const {
  if (settings_of(*options_.config, source.type).workers) return partition_count == shard_count;
  const bool keeps_shards = is_in_cluster() || durability_of(*options_.config, source.type) != "none";
  return partition_count == shard_count || (keeps_shards && partition_count > shard_count);
}

Result<std::uint32_t> SourceController::count_of(Source& source, const std::string& topic) {
  const auto found_count = options_.topics->partition_count(topic, request_timeout);
  if (!found_count) {
    set_kafka(found_count.error().code == ErrorCode::unreachable ? found_count.error().message : "");
    if (found_count.error().code == ErrorCode::not_found) source.gone.insert(topic);
    return found_count.error();
  }
  set_kafka("");
  return found_count;
}

Result<SourceController::PartitionCounts> SourceController::partition_counts(Source& source) {
  PartitionCounts counts;
  for (const std::string& topic : source.topics) {
    SHOAL_TRY(count, count_of(source, topic));
    counts.emplace(topic, count);
  }
  return counts;
}

// Topics that the host writes are never matched, because the host would consume its own output.
Result<SourceController::PartitionCounts> SourceController::matching_topics(const Source& source) {
  auto all = options_.topics->topics(request_timeout);
  set_kafka(!all && all.error().code == ErrorCode::unreachable ? all.error().message : "");
  if (!all) return all.error();
  PartitionCounts matching;
  for (const auto& [topic, count] : all.value()) {
    const bool matches = std::ranges::any_of(
        source.patterns, [&topic = topic](const config::TopicPattern& one) { return one.matches(topic); });
    if (matches && !is_of_kafka_itself(topic) && !contains(options_.outputs.topics, topic)) {
      matching.emplace(topic, count);
    }
  }
  return matching;
}

// Returns the partition count that the topics must have, or nullopt if the first matching topic determines
// it.
Result<std::optional<std::uint32_t>> SourceController::wanted_count(Source& source) {
  SHOAL_TRY(fixed, fixed_shard_count(source.config->type));
  if (fixed) return fixed;
  for (const config::EntityType& configured : options_.config->types) {
    if (configured.name == source.config->type && configured.shards) return configured.shards;
  }
  const auto& named = source.config->topics;
  const auto first = std::ranges::find_if_not(named, config::is_topic_pattern);
  if (first == named.end()) return std::optional<std::uint32_t>();
  SHOAL_TRY(count, count_of(source, *first));
  return std::optional(count);
}

// Returns why the source must not read the topic, given that another source reads it. Returns an empty string
// if there is no conflict.
std::string SourceController::why_not_read(const Source& source, const std::string& topic) const {
  const config::Source& own = *source.config;
  for (const auto& other : sources_) {
    if (other.get() == &source || !contains(other->topics, topic)) continue;
    const std::string is_read =
        fmt::format("topic {} is already read by source {}", topic, other->config->name);
    switch (config::conflict_of(own, *other->config, options_.config->types)) {
      case config::Conflict::group:
        return fmt::format("{} as group {}: give one of the sources its own group", is_read, own.group);
      case config::Conflict::type:
        return fmt::format("{} into the durable type {}: merge the two sources", is_read, own.type);
      case config::Conflict::none:
        break;
    }
  }
  return "";
}

// Returns the new topics that the source can read. Each of the other new topics is recorded as refused.
SourceController::PartitionCounts SourceController::fitting(Source& source, const PartitionCounts& found,
                                                            std::uint32_t shard_count) {
  PartitionCounts fitting;
  std::map<std::string, std::string> refused;
  for (const auto& [topic, count] : found) {
    if (contains(source.topics, topic)) continue;
    if (!takes(*source.config, count, shard_count)) {
      refused[topic] = fmt::format(
          "{}, but type {} has {} shards, so it is not read: recreate it with that many partitions, or "
          "exclude it from the pattern",
          partitions_of(topic, count), source.config->type, shard_count);
    } else if (std::string why = why_not_read(source, topic); !why.empty()) {
      refused[topic] = std::move(why);
    } else {
      fitting.emplace(topic, count);
    }
  }
  for (const auto& [topic, why] : refused) {
    if (!source.refused.contains(topic)) spdlog::warn("source {}: {}", source.config->name, why);
  }
  const std::lock_guard lock(mutex_);
  source.refused = std::move(refused);
  return fitting;
}

// Requires: the source has not started reading.
Result<void> SourceController::find_topics(Source& source) {
  if (source.patterns.empty()) return success();
  SHOAL_TRY(found, matching_topics(source));
  SHOAL_TRY(wanted, wanted_count(source));
  if (!wanted && !found.empty()) wanted = found.begin()->second;
  std::vector<std::string> topics;
  for (const std::string& topic : source.config->topics) {
    if (!config::is_topic_pattern(topic)) topics.push_back(topic);
  }
  {
    const std::lock_guard lock(mutex_);
    source.topics = topics;
  }
  for (const auto& [topic, count] : fitting(source, found, wanted.value_or(0))) topics.push_back(topic);
  if (topics.empty()) {
    return error(ErrorCode::not_found, "no readable topic matches {}: create one, or correct the pattern",
                 source.config->topics.front());
  }
  const std::lock_guard lock(mutex_);
  source.topics = std::move(topics);
  return success();
}

void SourceController::refresh_topics(Source& source) {
  if (source.patterns.empty() || Clock::now() < source.refresh_due) return;
  const auto found = matching_topics(source);
  if (!found) return source.progress->searched_topics(found.error().message, Clock::now());
  std::vector<PartitionRange> ranges;
  for (const auto& [topic, count] : fitting(source, found.value(), source.type->shard_count))
    ranges.push_back({topic, 0, count});
  if (!ranges.empty()) {
    if (const auto added = read_more(source, ranges); !added) {
      return source.progress->searched_topics(
          fmt::format("topic {} is not read yet: {}", ranges.front().topic, added.error().message),
          Clock::now());
    }
  }
  source.progress->searched_topics("", Clock::now());
  source.refresh_due = Clock::now() + std::chrono::milliseconds(source.config->topic_refresh_interval_ms);
}

Result<void> SourceController::read_more(Source& source, const std::vector<PartitionRange>& ranges) {
  const Partition added{static_cast<std::int32_t>(ranges.front().first)};
  SHOAL_TRY(partitions, plan_partitions(source, ranges, start_of(source, ranges.front().topic, added)));
  {
    const std::lock_guard lock(mutex_);
    for (const PartitionRange& range : ranges) {
      if (!contains(source.topics, range.topic)) source.topics.push_back(range.topic);
    }
    source.partitions.insert(source.partitions.end(), partitions.begin(), partitions.end());
  }
  source.logs.resize(source.partitions.size());
  source.ends.resize(source.partitions.size());
  give_to_lanes(source, partitions);
  for (const auto& [topic, first, end] : ranges) {
    source.counts[topic] = end;
    spdlog::info("source {}: now also reads partitions {} to {} of topic {}", source.config->name, first,
                 end - 1, topic);
  }
  return success();
}

// The type keeps its shard count, so keys that producers now send to other partitions are treated as
// misplaced. A partition that cannot be read yet is retried at the next check.
void SourceController::read_added_partitions(Source& source, const PartitionCounts& counts) {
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

}  // namespace shoal::sources
