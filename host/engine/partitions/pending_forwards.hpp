#pragma once
// These functions account for the records that a partition's shard has forwarded, and that their receivers
// have not acknowledged yet. [lane]

#include <cstdint>

#include "host/engine/partitions/source_reader.hpp"

namespace shoal::engine {

// Counts a record that has just been forwarded.
void count_forward(const LanePartition& partition, Offset offset);
// Sets the partition's counters of pending records from its shard's windows, if the shard is open.
void publish_pending_forwards(const LanePartition& partition);
// Returns the partition's watermark at its oldest pending record, or INT64_MAX if none is pending.
std::int64_t forwarded_watermark_ms(const LanePartition& partition);

inline constexpr std::size_t forward_overdraft_bytes_max = 4 * forward_bytes_max;

// A stalled shard opens its gate up to its stream time. A recovered shard may have older records to consume
// again, so it must not stall before it has reached that time.
void restore_forward_limit(TellWindows& windows, std::size_t bytes_max, const shoal_record& next);

}  // namespace shoal::engine
