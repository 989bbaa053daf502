#include "host/sources/shard_counts.hpp"

#include <fmt/core.h>

namespace shoal::sources {

Result<std::optional<std::uint32_t>> ShardCounts::fixed_shard_count(const Source& source) const {
  const std::string& type = source.config->type;
  if (const auto workers = source.type_settings().workers) return workers;
  if (const auto opened = ctx_.lanes->find_type(type)) {
    // A type that is about to be reopened gets a new count (see NextLayouts).
    if (opened->definition != source.definition()) return logged_shard_count(source);
    return std::optional(opened->shard_count);
  }
  if (ctx_.is_in_cluster()) {
    if (const auto agreed = agreed_spec(*source.snapshot, ctx_.sharding, type).shard_count) return agreed;
  }
  return logged_shard_count(source);
}

Result<std::optional<std::uint32_t>> ShardCounts::logged_shard_count(const Source& source) const {
  if (!source.is_durable()) return std::optional<std::uint32_t>();
  const std::string log = log_name_of(*source.snapshot, source.config->type);
  if (ctx_.journal_shards) return ctx_.journal_shards(log);
  const auto found_count =
      ctx_.topics->partition_count(ctx_.config->journal.kafka_topic_prefix + log, request_timeout);
  if (found_count) return std::optional(found_count.value());
  if (found_count.error().code == ErrorCode::not_found) return std::optional<std::uint32_t>();
  return found_count.error();
}

// A group could give two partitions of one shard to different hosts.
bool ShardCounts::needs_equal_counts(const Source& source) {
  return source.type_settings().workers || source.config->joins_group();
}

// A durable type, and any type in a cluster, keeps its shard count when partitions are added to its topics.
std::string ShardCounts::why_not_fed(const Source& source, const PartitionCounts::value_type& topic,
                                     std::uint32_t shard_count) const {
  const auto& [name, count] = topic;
  const bool takes_more = !needs_equal_counts(source) && (ctx_.is_in_cluster() || source.is_durable());
  if (count == shard_count || source.forwards() || (takes_more && count > shard_count)) return "";
  return fmt::format("topic {} has {} partitions, but type {} has {} {}", name, count, source.config->type,
                     shard_count, source.type_settings().has_workers() ? "workers" : "shards");
}

Result<std::uint32_t> ShardCounts::shards_for(const Source& source, const PartitionCounts& counts) const {
  const std::string& type = source.config->type;
  const std::string& first = source.topics.front();
  const std::optional<std::uint32_t> configured = source.type_settings().shards;
  SHOAL_TRY(fixed, fixed_shard_count(source));
  const bool may_forward = why_cannot_forward(*source.snapshot, *source.config).empty();
  if (!fixed && may_forward) fixed = configured;
  const std::uint32_t shard_count = fixed.value_or(counts.at(first));
  for (const auto& topic : counts) {
    const auto advice = [&] {
      return placement_advice(*source.config_in_effect(), *source.config, topic.second);
    };
    if (!fixed && topic.second != shard_count && !source.forwards()) {
      return error(ErrorCode::refused, "topic {} has {} partitions, but topic {} has {}: {}", topic.first,
                   topic.second, first, shard_count,
                   may_forward ? advice() : "the source's topics must have the same number of partitions");
    }
    if (const std::string why = why_not_fed(source, topic, shard_count); !why.empty())
      return error(ErrorCode::refused, "{}: {}", why, advice());
  }
  if (configured && *configured != shard_count) {
    return error(ErrorCode::bad_config,
                 "types.{}.shards is {}, but the type's topics or its journal have {}: remove the key", type,
                 *configured, shard_count);
  }
  return shard_count;
}

}  // namespace shoal::sources
