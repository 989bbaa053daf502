#include "host/sources/oldest_records.hpp"

#include <spdlog/spdlog.h>

#include <cstddef>
#include <vector>

#include "host/config/type_settings.hpp"
#include "host/kafka/key_format.hpp"
#include "host/kafka/record_scan.hpp"

namespace shoal::sources {

namespace {

// After a growth, at least a third of the keys in some partition are misplaced.
constexpr std::size_t oldest_records_max = 100;  // for each partition

}  // namespace

bool begins_with_misplaced(const Source& source) {
  const config::Config& config = *source.snapshot;
  const engine::Placement& placement = *source.type->placement;
  if (placement.shard_count() == 1 || source.type_settings().source_order != "timestamp" ||
      misplaced_records_of(config, *source.config) != config::MisplacedRecords::forward)
    return false;
  if (!why_scattered(config, *source.config, source.counts, placement.shard_count()).empty()) return true;
  const auto format = kafka::built_in_key_format(source.config->key_format);
  if (!format) return false;
  std::vector<kafka::ScanStart> starts;
  starts.reserve(source.partitions.size());
  for (const engine::PartitionPlan& plan : source.partitions)
    starts.push_back({{plan.topic, plan.partition}, Offset{0}});
  std::vector<std::size_t> seen(starts.size());
  bool has_misplaced = false;
  const auto visit = [&](std::size_t index, const kafka::ScannedRecord& record) {
    kafka::KeyBuffer buffer;
    const auto id = kafka::decode_key(*format, record.key, buffer);
    has_misplaced |= id && engine::is_entity_id(*id, placement) &&
                     placement.home(to_bytes(*id)) != placement.shard_of(source.partitions[index].partition);
    return has_misplaced || ++seen[index] == oldest_records_max ? kafka::ScanStep::stop
                                                                : kafka::ScanStep::next;
  };
  const auto scanned = kafka::scan_records(config.kafka, "shoal-" + config.node.name + "-keys", starts, visit,
                                           request_timeout);
  if (!scanned) spdlog::warn("source {}: {}", source.config->name, scanned.error().message);
  return has_misplaced;
}

}  // namespace shoal::sources
