#include "host/engine/partitions/offsets_to_commit.hpp"

namespace shoal::engine {

// Another host may have the partition of a shard that has lost its log.
std::optional<Offset> reached_offset(const SourcePlan& source, const LanePartition& partition) {
  const ShardJournal* journal = partition.shard().journal();
  if (!partition.is_assigned() || (source.follows_shards && journal != nullptr && !journal->is_open()))
    return std::nullopt;
  if (partition.recreated_start() || partition.is_topic_gone()) return partition.recreated_start();
  return partition.ledger().committable();
}

std::optional<Offset> committable_offset(const SourcePlan& source, const LanePartition& partition) {
  if (!source.commits || partition.ledger().committable() < partition.floor()) return std::nullopt;
  // A log that does not know a partition with a committed offset is considered lost, so the first offset is
  // committed only when the log knows the partition.
  if (const ShardJournal* journal = partition.shard().journal();
      journal != nullptr && !partition.recreated_start() &&
      partition.counters().committed == unknown_offset &&
      !journal->positions().knows(partition.source_number(), partition.plan().partition))
    return std::nullopt;
  return reached_offset(source, partition);
}

std::vector<kafka::CommitPosition> offsets_to_commit(
    const SourcePlan& source, std::span<const std::unique_ptr<LanePartition>> partitions,
    Offset (LanePartition::*known)() const) {
  std::vector<kafka::CommitPosition> positions;
  for (const auto& partition : partitions) {
    const auto next = committable_offset(source, *partition);
    if (next && *next > ((*partition).*known)()) positions.push_back({partition->slot(), *next});
  }
  return positions;
}

}  // namespace shoal::engine
