#pragma once
// These functions account for the records that a partition's shard has forwarded, and that their receivers
// have not acknowledged yet. [lane]

#include <cstdint>

#include "host/engine/partitions/source_reader.hpp"

namespace shoal::engine {

// Counts a record that has just been forwarded to that shard.
void count_forward(const LanePartition& partition, Offset offset, ShardId receiver);
// Sets the partition's counters of pending records from its shard's windows, if the shard is open.
void publish_pending_forwards(const LanePartition& partition);
// Returns the partition's watermark at its oldest pending record, or INT64_MAX if none is pending.
std::int64_t forwarded_watermark_ms(const LanePartition& partition);

// A partition whose windows have this size does not even finish its batch.
inline constexpr std::size_t forward_overdraft_bytes_max = 4 * forward_bytes_max;

}  // namespace shoal::engine
