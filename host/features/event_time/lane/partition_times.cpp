#include "host/features/event_time/lane/partition_times.hpp"

#include <algorithm>

#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint32_t pipeline_stall_ticks = 10;

std::int64_t newest_timestamp_ms(const EnvelopeBuffer& records, std::size_t from) {
  std::int64_t newest_ms = INT64_MIN;
  for (std::size_t at = from; at < records.bytes(); at += records.at(at).size())
    newest_ms = std::max(newest_ms, ForwardedRecord(to_view(records.at(at).body())).record().timestamp_ms);
  return newest_ms;
}

// Returns the highest timestamp at the shard's gate, among the senders with at most this watermark.
std::int64_t gated_until_ms(const Shard& shard, const WatermarkBoard::Table& board,
                            std::int64_t watermark_ms) {
  const auto type = board.find(shard.type_number());
  std::int64_t until_ms = INT64_MIN;
  for (const auto& [key, queue] : shard.tells().forwards().all()) {
    const std::uint32_t sender = key.second.value;
    const bool is_ahead = type != board.end() && sender < type->second.size() &&
                          type->second[sender].partitions_ms > watermark_ms;
    if (!queue.is_gated || is_ahead) continue;
    until_ms = std::max(
        {until_ms, newest_timestamp_ms(queue.older, queue.front_at), newest_timestamp_ms(queue.newer, 0)});
  }
  return until_ms;
}

// Whether one of the pipeline's slowest partitions has records that wait in the shard's join.
bool join_holds_pipeline(const LaneSources& sources, const Shard& shard) {
  bool holds = false;
  sources.for_each_partition(shard, [&](const SourceReader&, const LanePartition& partition) {
    holds |= partition.join() == LanePartition::Join::yielding && partition.time() != nullptr &&
             partition.time()->watermark().newest_ms() <= shard.journal()->watermarks().pipeline_ms();
  });
  return holds;
}

void exempt_from_alignment(const LaneSources& sources, LanePartition& partition,
                           const WatermarkBoard::Table& board) {
  const Shard& shard = partition.shard();
  const std::int64_t pipeline_ms = shard.journal()->watermarks().pipeline_ms();
  // The slowest shard may be waiting for another sender, which waits at this gate.
  const bool is_stalled = partition.time()->count_tick(pipeline_ms) >= pipeline_stall_ticks;
  partition.admit_until(INT64_MIN);
  if (partition.admitted_until_ms() == INT64_MAX) return;
  partition.admit_until(join_holds_pipeline(sources, shard)
                            ? INT64_MAX
                            : gated_until_ms(shard, board, is_stalled ? INT64_MAX : pipeline_ms));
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
      exempt_from_alignment(sources, *partition, board);
      partition->counters().watermark_ms = partition->watermark_ms();
      partition->counters().read_watermark_ms = partition->time()->watermark().newest_ms();
    }
  }
}

}  // namespace shoal::engine
