#pragma once
// Decides whether a turn of a timed type is timed, and where its input comes from (see
// ../shard_tables/alarms.md).

#include <cstdint>
#include <span>

#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

struct TimedNeighbours {
  std::span<const TypeNumber> upstream;
  std::span<const TypeNumber> downstream;
};

// `watermark_ms` is the shard's input watermark. Requires: the turn has begun, and is in its first phase.
void time_turn(Turn& turn, const TimedNeighbours& neighbours, std::int64_t watermark_ms);

// Makes the input a dead letter. Requires: `turn.is_behind()`.
TurnResult refuse_late(Turn& turn);

// Implements shoal_effects.origin. Modules store the result, so the hash function must not change.
std::uint64_t origin_hash_of(const Turn& turn);

}  // namespace shoal::engine
