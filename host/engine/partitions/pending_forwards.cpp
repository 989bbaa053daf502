#include "host/engine/partitions/pending_forwards.hpp"

#include <algorithm>

#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::engine {

void count_forward(const LanePartition& partition, Offset offset) {
  PartitionCounters& counters = partition.counters();
  if (counters.oldest_forward == unknown_offset) counters.oldest_forward = offset.value;
  count(counters.forwarded);
  count(counters.forwards_pending);
}

void publish_pending_forwards(const LanePartition& partition) {
  const TellWindows& windows = partition.shard().tells().windows();
  PartitionCounters& counters = partition.counters();
  if (!partition.shard().is_open() || (windows.forward_bytes() == 0 && counters.forwards_pending == 0))
    return;
  const std::uint64_t cause = forward_cause(partition.source_number(), partition.plan().partition);
  std::uint64_t pending = 0;
  std::uint64_t gated = 0;
  std::int64_t oldest = INT64_MAX;
  for (const auto& [target, window] : windows.all()) {
    if (!window.forwards()) continue;
    std::uint64_t own = 0;
    for (std::size_t index = 0; index < window.queue.size(); ++index) {
      if (window.queue.cause(index) == cause && own++ == 0)
        oldest = std::min(oldest, ForwardedRecord(window.queue.at(index).body.value_or("")).record().offset);
    }
    pending += own;
    if (window.is_gated) gated += own;
  }
  counters.oldest_forward = pending == 0 ? unknown_offset : oldest;
  counters.forwards_gated = gated;
  counters.forwards_pending = pending;
}

std::int64_t forwarded_watermark_ms(const LanePartition& partition) {
  std::int64_t least_ms = INT64_MAX;
  if (partition.counters().forwards_pending == 0) return least_ms;
  const std::uint64_t cause = forward_cause(partition.source_number(), partition.plan().partition);
  for (const auto& [target, window] : partition.shard().tells().windows().all()) {
    for (std::size_t index = 0; window.forwards() && index < window.queue.size(); ++index) {
      if (window.queue.cause(index) != cause) continue;
      least_ms = std::min(least_ms, ForwardedRecord(window.queue.at(index).body.value_or("")).watermark_ms());
      break;
    }
  }
  return least_ms;
}

void restore_forward_limit(TellWindows& windows, std::size_t bytes_max, const shoal_record& next) {
  const std::size_t bytes = windows.forward_bytes();
  if (bytes > 0 && (bytes < std::min(bytes_max, forward_bytes_max) || windows.holds())) return;
  const auto is_ahead = [&next](const auto& entry) {
    const TellWindows::Window& window = entry.second;
    return window.forwards() && !window.queue.empty() && window.newest_ms > next.timestamp_ms;
  };
  if (bytes == 0 || bytes >= forward_overdraft_bytes_max || std::ranges::none_of(windows.all(), is_ahead))
    windows.limit_forwards(bytes_max);
}

}  // namespace shoal::engine
