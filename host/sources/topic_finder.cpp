#include "host/sources/topic_finder.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/source_consistency.hpp"

namespace shoal::sources {

namespace {

bool contains(const std::vector<std::string>& all, const std::string& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

bool is_of_kafka_itself(const std::string& topic) {
  return topic == "__consumer_offsets" || topic == "__transaction_state";
}

}  // namespace

std::string TopicFinder::kafka_reason() const {
  const std::lock_guard lock(mutex_);
  return kafka_reason_;
}

void TopicFinder::set_kafka_reason(std::string reason) {
  const std::lock_guard lock(mutex_);
  kafka_reason_ = std::move(reason);
}

Result<std::uint32_t> TopicFinder::count_of(Source& source, const std::string& topic) {
  const auto found_count = ctx_.topics->partition_count(topic, request_timeout);
  if (!found_count) {
    set_kafka_reason(found_count.error().code == ErrorCode::unreachable ? found_count.error().message : "");
    if (found_count.error().code == ErrorCode::not_found) source.history.gone.insert(topic);
    return found_count.error();
  }
  set_kafka_reason("");
  return found_count;
}

Result<PartitionCounts> TopicFinder::partition_counts(Source& source) {
  PartitionCounts counts;
  for (const std::string& topic : source.topics) {
    SHOAL_TRY(count, count_of(source, topic));
    counts.emplace(topic, count);
  }
  return counts;
}

// Topics that the host writes are never matched, because the host would consume its own output.
Result<PartitionCounts> TopicFinder::matching_topics(const Source& source) {
  auto all = ctx_.topics->topics(request_timeout);
  set_kafka_reason(!all && all.error().code == ErrorCode::unreachable ? all.error().message : "");
  if (!all) return all.error();
  PartitionCounts matching;
  for (const auto& [topic, count] : all.value()) {
    const bool matches = std::ranges::any_of(
        source.patterns, [&name = topic](const config::TopicPattern& one) { return one.matches(name); });
    if (matches && !is_of_kafka_itself(topic) && !ctx_.outputs->get()->written.contains(topic) &&
        topic != settled_topic(*source.snapshot)) {
      matching.emplace(topic, count);
    }
  }
  return matching;
}

// Returns the partition count that the topics must have, or nullopt if the first matching topic determines
// it.
Result<std::optional<std::uint32_t>> TopicFinder::wanted_count(Source& source) {
  SHOAL_TRY(fixed, shards_.fixed_shard_count(source));
  if (fixed) return fixed;
  if (const auto configured = source.type_settings().shards) return configured;
  const auto& named = source.config->topics;
  const auto first = std::ranges::find_if_not(named, config::is_topic_pattern);
  if (first == named.end()) return std::optional<std::uint32_t>();
  SHOAL_TRY(count, count_of(source, *first));
  return std::optional(count);
}

// Returns why the source must not read the topic, given that another source reads it. Returns an empty string
// if there is no conflict.
std::string TopicFinder::why_not_read(const Source& source, const std::string& topic) const {
  const config::Source& own = *source.config;
  for (const auto& other : sources_) {
    if (other.get() == &source || !contains(other->topics, topic)) continue;
    const std::string is_read =
        fmt::format("topic {} is already read by source {}", topic, other->config->name);
    switch (config::conflict_of(own, *other->config, ctx_.current->get()->types)) {
      case config::Conflict::group:
        return fmt::format("{} as group {}: give one of the sources its own group", is_read, own.group);
      case config::Conflict::type:
        return fmt::format(
            "{} into the durable type {}: merge the two sources, or give the new one an offsets_name",
            is_read, own.type);
      case config::Conflict::none:
        break;
    }
  }
  return "";
}

// Returns the new topics that the source can read. Each of the other new topics is recorded as refused.
PartitionCounts TopicFinder::fitting(Source& source, const PartitionCounts& found,
                                     std::uint32_t shard_count) {
  PartitionCounts fitting;
  std::map<std::string, std::string> refused;
  for (const auto& [topic, count] : found) {
    if (contains(source.topics, topic)) continue;
    if (const std::string misfit = shards_.why_not_fed(source, {topic, count}, shard_count);
        !misfit.empty()) {
      refused[topic] = fmt::format("{}, so it is not read: exclude it from the pattern, or {}", misfit,
                                   why_cannot_forward(*source.snapshot, *source.config).empty()
                                       ? placement_advice(*source.config_in_effect(), *source.config, count)
                                       : "recreate it with that many partitions");
    } else if (std::string why = why_not_read(source, topic); !why.empty()) {
      refused[topic] = std::move(why);
    } else {
      fitting.emplace(topic, count);
    }
  }
  for (const auto& [topic, why] : refused) {
    if (!source.refused.contains(topic)) spdlog::warn("source {}: {}", source.config->name, why);
  }
  const std::lock_guard lock(source.mutex);
  source.refused = std::move(refused);
  return fitting;
}

Result<void> TopicFinder::find_topics(Source& source) {
  if (source.patterns.empty()) return success();
  SHOAL_TRY(found, matching_topics(source));
  SHOAL_TRY(wanted, wanted_count(source));
  if (!wanted && !found.empty()) wanted = found.begin()->second;
  std::vector<std::string> topics;
  for (const std::string& topic : source.config->topics) {
    if (!config::is_topic_pattern(topic)) topics.push_back(topic);
  }
  {
    const std::lock_guard lock(source.mutex);
    source.topics = topics;
  }
  for (const auto& [topic, count] : fitting(source, found, wanted.value_or(0))) topics.push_back(topic);
  if (topics.empty()) {
    return error(ErrorCode::not_found, "no readable topic matches {}: create one, or correct the pattern",
                 source.config->topics.front());
  }
  const std::lock_guard lock(source.mutex);
  source.topics = std::move(topics);
  return success();
}

Result<std::vector<PartitionRange>> TopicFinder::new_topics(Source& source) {
  SHOAL_TRY(found, matching_topics(source));
  std::vector<PartitionRange> ranges;
  for (const auto& [topic, count] : fitting(source, found, source.type->shard_count))
    ranges.push_back({topic, 0, count});
  return ranges;
}

}  // namespace shoal::sources
