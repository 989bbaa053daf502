#include "host/features/event_time/lane/partition_times.hpp"

#include <algorithm>

#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint32_t pipeline_stall_ticks = 10;

// Whether the partition's records run in timestamp order with those of that topic.
bool is_ordered_with(const LaneContext& ctx, const LanePartition& partition, std::uint32_t source_number) {
  return source_number == partition.source_number() ||
         !ctx.shards.find(partition.shard().type_number())->plan.policy.orders_topics_apart;
}

// Returns the highest timestamp that waits for the partition, among the shards with at most this watermark.
std::int64_t gated_until_ms(const LaneContext& ctx, const LanePartition& partition,
                            const WatermarkBoard::Table& board, std::int64_t watermark_ms) {
  const Shard& shard = partition.shard();
  const auto type = board.find(shard.type_number());
  const auto is_ahead = [&](ShardId sender) {
    return type != board.end() && sender.value < type->second.size() &&
           type->second[sender.value].partitions_ms > watermark_ms;
  };
  std::int64_t until_ms = INT64_MIN;
  for (const FrontierBoard::Entry& entry : ctx.frontiers->entries_of(shard.type_number())) {
    const Frontier& other = *entry.frontier;
    if (other.gated_ms != admits_none && is_ordered_with(ctx, partition, other.source_number) &&
        !is_ahead(shard.placement().shard_of(other.partition)))
      until_ms = std::max(until_ms, other.gated_ms);
  }
  if (are_forwards_merged()) return until_ms;
  // Without frontiers, only the shard's own queues wait for its partitions.
  for (const auto& [key, queue] : shard.tells().forwards().all()) {
    if (queue.wait != ForwardWait::gated || is_ahead(key.second)) continue;
    for (std::size_t at = queue.front_at; at < queue.end(); at += queue.at(at).size())
      until_ms = std::max(until_ms, ForwardedRecord(to_view(queue.at(at).body())).record().timestamp_ms);
  }
  return until_ms;
}

// Whether one of the pipeline's slowest partitions has records that wait in the partition's join.
bool join_holds_pipeline(const LaneContext& ctx, const LaneSources& sources, const LanePartition& partition) {
  const Shard& shard = partition.shard();
  bool holds = false;
  sources.for_each_partition(shard, [&](const SourceReader&, const LanePartition& other) {
    holds |= other.join() == LanePartition::Join::yielding && other.time() != nullptr &&
             is_ordered_with(ctx, partition, other.source_number()) &&
             other.time()->watermark().newest_ms() <= shard.journal()->watermarks().pipeline_ms();
  });
  return holds && partition.is_joined();
}

void exempt_from_alignment(const LaneContext& ctx, const LaneSources& sources, LanePartition& partition,
                           const WatermarkBoard::Table& board) {
  const std::int64_t pipeline_ms = partition.shard().journal()->watermarks().pipeline_ms();
  // The slowest shard may be waiting for another, whose records wait for this partition.
  const bool is_stalled = partition.time()->count_tick(pipeline_ms) >= pipeline_stall_ticks;
  partition.admit_until(INT64_MIN);
  if (partition.admitted_until_ms() == INT64_MAX) return;
  partition.admit_until(join_holds_pipeline(ctx, sources, partition)
                            ? INT64_MAX
                            : gated_until_ms(ctx, partition, board, is_stalled ? INT64_MAX : pipeline_ms));
}

// Returns the newest watermark among the partitions of the shard's type, and its upstream types. The board
// has only the least of each shard's partitions, so the shard's own are added.
std::int64_t lead_watermark_ms(const LaneContext& ctx, const LaneSources& sources, const Shard& shard,
                               const WatermarkBoard::Table& board) {
  const std::vector<TypeNumber>& upstream = ctx.shards.find(shard.type_number())->plan.policy.upstream;
  std::int64_t lead_ms = no_watermark;
  for (const auto& [type, shards] : board) {
    const bool is_own = type == shard.type_number();
    if (!is_own && std::ranges::count(upstream, type) == 0) continue;
    for (const Watermarks& known : shards) {
      if (known.epoch == shard.journal()->watermarks().epoch())
        lead_ms = std::max(lead_ms, is_own ? known.partitions_ms : known.output_ms);
    }
  }
  sources.for_each_partition(shard, [&](const SourceReader&, const LanePartition& partition) {
    lead_ms = std::max(lead_ms, partition.watermark_ms());
  });
  return lead_ms;
}

void advance_without_records(SourceReader& reader, const LanePartition& partition, std::int64_t wall_ms,
                             std::int64_t lead_ms) {
  const bool is_read = partition.is_assigned() &&
                       !reader.blockers(partition).has_any(
                           {Blocker::source_paused, Blocker::partition_failed, Blocker::partition_leaving});
  partition.time()->advance_if_idle(is_read ? std::optional(partition.ledger().committable()) : std::nullopt,
                                    lead_ms);
  if (!is_read || partition.join() != LanePartition::Join::yielding || partition.proof() ||
      reader.has_batch_out())
    return;
  if (const kafka::Preview next = reader.preview(partition); !next.timestamps_ms.empty())
    partition.time()->anticipate(partition.position(), next.timestamps_ms.front(), {wall_ms});
}

}  // namespace

void tick_partition_times(const LaneContext& ctx, const LaneSources& sources,
                          const WatermarkBoard::Table& board) {
  const std::int64_t wall_ms = ctx.options.clock.wall_ns() / ns_per_ms;
  for (const auto& reader : sources.readers()) {
    for (const auto& partition : reader->partitions()) {
      if (partition->time() == nullptr || !partition->shard().is_open()) continue;
      const bool follows_others = reader->plan().time.idle_partitions == config::IdlePartitions::exclude;
      advance_without_records(
          *reader, *partition, wall_ms,
          follows_others ? lead_watermark_ms(ctx, sources, partition->shard(), board) : no_watermark);
      exempt_from_alignment(ctx, sources, *partition, board);
      partition->counters().watermark_ms = partition->watermark_ms();
      partition->counters().read_watermark_ms = partition->time()->watermark().newest_ms();
    }
  }
}

}  // namespace shoal::engine
