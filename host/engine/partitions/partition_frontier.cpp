#include "host/engine/partitions/partition_frontier.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

// The timestamp of an oversized record that waits for its turn in the partition, or else `admits_none`.
std::int64_t oversized_ms(const LanePartition& partition) {
  const PartitionOrder& order = partition.order();
  if (order.oversized != partition.position() || order.unread_until_ms == admits_all) return admits_none;
  return order.unread_until_ms + 1;
}

}  // namespace

bool may_have_records(const PartitionCounters& counters, Offset position, std::int64_t trusted_from_ms) {
  // The time is read first, so the end is at least as recent.
  const std::int64_t probed_ms = counters.probed_ms;
  return Offset{counters.probed_end} > position || (probed_ms != 0 && probed_ms < trusted_from_ms);
}

Unread unread_of(SourceReader& reader, const LanePartition& partition, std::optional<std::int64_t> taken_ms,
                 std::int64_t trusted_from_ms) {
  if (taken_ms) return {limit_before(*taken_ms)};
  // While the topic is verified, the consumer is at the last logged record, which may follow unfinished ones.
  if (partition.proof() && partition.proof_step() != ProofStep::successor &&
      partition.proof()->offset > partition.position())
    return {admits_none};
  const kafka::Preview next = reader.preview(partition);
  if (!next.timestamps_ms.empty()) return {limit_before(next.timestamps_ms.front())};
  // A failed partition is not fetched, so only the probes know its end.
  const bool seems_at_end = next.is_at_end || (partition.has_failed() && partition.misplaced() == no_offset &&
                                               partition.counters().probed_ms != 0);
  if (!seems_at_end || may_have_records(partition.counters(), partition.position(), trusted_from_ms))
    return {partition.order().unread_until_ms};
  return {admits_all, true, next.has_unreadable};
}

std::int64_t lagging_until_ms(const SourceReader& reader, const LanePartition& partition,
                              std::int64_t unread_until_ms) {
  // A stashed record may be waiting for a newer one of another partition.
  if (partition.has_stashed() && reader.blockers(partition).has_any(partition_limits)) return admits_all;
  if (!partition.awaits_receivers(reader.plan()) && oversized_ms(partition) == admits_none)
    return unread_until_ms;
  std::int64_t until_ms = std::max(unread_until_ms, oversized_ms(partition));
  bool is_stashed = false;
  bool can_move = false;
  partition.for_each_window([&](const TellWindows::Window& window) {
    until_ms = std::max(until_ms, window.newest_ms);
    (window.wait == ForwardWait::stashed ? is_stashed : can_move) = true;
  });
  return is_stashed && !can_move ? admits_all : until_ms;
}

std::int64_t gated_ms_of(const LanePartition& partition) {
  std::int64_t gated_ms = oversized_ms(partition);
  partition.for_each_window([&gated_ms](const TellWindows::Window& window) {
    if (window.wait == ForwardWait::gated) gated_ms = std::max(gated_ms, window.newest_ms);
  });
  return gated_ms;
}

std::vector<Frontier::Sent> sent_by(const LanePartition& partition) {
  std::vector<Frontier::Sent> sent;
  partition.for_each_window([&sent](const TellWindows::Window& window) {
    sent.push_back({window.shard, window.source, window.next()});
  });
  std::ranges::sort(sent);
  return sent;
}

}  // namespace shoal::engine
