#include "host/engine/partitions/pending_forwards.hpp"

#include <algorithm>

#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::engine {

namespace {

// Returns the index of the partition's next record in the window, from `index` on, or the window's size.
std::size_t next_own(const LanePartition& partition, const TellWindows::Window& window, std::size_t index) {
  const std::uint64_t cause = forward_cause(partition.source_number(), partition.plan().partition);
  while (index < window.queue.size() && window.queue.cause(index) != cause) ++index;
  return index;
}

ForwardedRecord record_at(const TellWindows::Window& window, std::size_t index) {
  return ForwardedRecord(window.queue.at(index).body.value_or(""));
}

}  // namespace

void count_forward(const LanePartition& partition, Offset offset, ShardId receiver) {
  PartitionCounters& counters = partition.counters();
  if (counters.oldest_forward == unknown_offset) counters.oldest_forward = offset.value;
  if (receiver != partition.shard().id()) count(counters.forwarded);
  count(counters.forwards_pending);
}

void publish_pending_forwards(const LanePartition& partition) {
  PartitionCounters& counters = partition.counters();
  if (!partition.shard().is_open() || (partition.forward_bytes() == 0 && counters.forwards_pending == 0))
    return;
  std::uint64_t pending = 0;
  std::uint64_t gated = 0;
  std::int64_t oldest = INT64_MAX;
  partition.for_each_window([&](const TellWindows::Window& window) {
    const std::size_t size = window.queue.size();
    std::size_t index = next_own(partition, window, 0);
    if (index < size) oldest = std::min(oldest, record_at(window, index).record().offset);
    std::uint64_t own = window.type == shared_forward_type ? 0 : size;
    for (; own < size && index < size; index = next_own(partition, window, index + 1)) ++own;
    pending += own;
    if (window.wait == ForwardWait::gated) gated += own;
  });
  counters.oldest_forward = pending == 0 ? unknown_offset : oldest;
  counters.forwards_gated = gated;
  counters.forwards_pending = pending;
}

std::int64_t forwarded_watermark_ms(const LanePartition& partition) {
  std::int64_t least_ms = INT64_MAX;
  if (partition.counters().forwards_pending == 0) return least_ms;
  partition.for_each_window([&](const TellWindows::Window& window) {
    if (const std::size_t index = next_own(partition, window, 0); index < window.queue.size())
      least_ms = std::min(least_ms, record_at(window, index).watermark_ms());
  });
  return least_ms;
}

}  // namespace shoal::engine
