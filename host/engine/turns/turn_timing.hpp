#pragma once
// Decides whether a turn of a timed type is timed, and where its input comes from (see
// ../shard_tables/alarms.md).

#include <cstdint>
#include <span>

#include "host/engine/turns/turn.hpp"

namespace shoal::lanes {

// `watermark_ms` is the shard's input watermark. Requires: the turn has begun, and is in its first phase.
shoal_timing timing_of(const Turn& turn, std::span<const TypeNumber> upstream, std::int64_t watermark_ms);

// Whether the turn would handle timed input below the watermark: an upstream tell, a record forwarded from a
// new source that refuses late ones, or a replayed one that had to wait. If so, it sets the turn's error.
bool refuse_late_input(Turn& turn, std::span<const TypeNumber> upstream, std::int64_t watermark_ms);

// Implements shoal_effects.origin. Modules store the result, so the hash function must not change.
std::uint64_t origin_hash_of(const Turn& turn);

}  // namespace shoal::lanes
