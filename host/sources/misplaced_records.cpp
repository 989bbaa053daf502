#include "host/sources/misplaced_records.hpp"

#include <fmt/core.h>

#include "host/config/source_keys.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"

namespace shoal::sources {

config::MisplacedRecords active_misplaced_records(const config::Config& config,
                                                  const config::Source& source) {
  const bool would_reorder = !engine::are_forwards_merged() && !source.misplaced_records &&
                             !source.has_id_in_message() && joins_topics(config, source.type);
  return would_reorder ? config::MisplacedRecords::hold : misplaced_records_of(config, source);
}

// Each partitioner is a hash modulo the count, so a multiple of the shard count keeps a key in its shard.
std::string why_scattered(const config::Config& config, const config::Source& source,
                          const PartitionCounts& counts, std::uint32_t shard_count) {
  if (const std::string setting = why_keys_scatter(config, source); !setting.empty() && shard_count > 1)
    return "the source has " + setting;
  for (const auto& [topic, count] : counts) {
    if (count % shard_count == 0) continue;
    return fmt::format("topic {} has {} partitions, but type {} has {} shards", topic, count, source.type,
                       shard_count);
  }
  return "";
}

std::string placement_advice(const config::Config& config, const config::Source& source,
                             std::uint32_t partition_count) {
  const config::EntityType& type = settings_of(config, source.type);
  const bool is_durable = type.durability != config::Durability::none;
  if (type.workers || (type.has_workers() && is_durable && !source.joins_group()))
    return "use a topic with one partition for each worker";
  if (!is_durable) {
    return fmt::format(
        "wait until each old partition has stopped or has no lag, and then set types.{}.shards = {} with "
        "'shoal apply FILE --allow reset', which resets its entities",
        source.type, partition_count);
  }
  if (misplaced_records_of(config, source) == config::MisplacedRecords::forward) {
    return fmt::format("finish the upgrade with 'shoal cluster raise-version {}', after which joins forward",
                       engine::merged_forwards_version);
  }
  std::string keys = source.joins_group() ? "assignment = \"shards\"" : "";
  if (source.misplaced_records)
    keys += fmt::format("{}misplaced_records = \"forward\"", keys.empty() ? "" : " and ");
  return fmt::format("{}set {} in source {} with 'shoal apply'",
                     source.joins_group() ? "stop the group's other consumers, and " : "", keys, source.name);
}

}  // namespace shoal::sources
