#pragma once
// The periodic work for the partitions that have event time. See ../partition_watermarks.md. [lane]

#include <cstdint>

#include "host/engine/counters/watermark_board.hpp"
#include "host/engine/inputs/lane_sources.hpp"

namespace shoal::engine {

// Advances the watermarks of idle partitions, exempts records from alignment where it would cause a deadlock,
// and publishes the counters. Call it at each tick.
void tick_partition_times(const LaneContext& ctx, const LaneSources& sources,
                          const WatermarkBoard::Table& board);

}  // namespace shoal::engine
