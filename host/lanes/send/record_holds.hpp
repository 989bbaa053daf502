// Record holds: without a log, a record is finished only when all that its turn has started is safe. Each
// emit, reliable tell and ask holds one place in the record's ledger, and carries the record's tag. [lane]
#pragma once

#include <cstdint>

#include "host/lanes/context/lane_context.hpp"

namespace shoal::lanes {

// Registers the asks and reliable tells of a turn that `holds_record()`, and returns their number.
std::uint32_t hold_for_messages(LaneContext& ctx, const Shard& shard);

// The number of places that the turn which has just ended holds for its record. To be called once for each
// turn with a record's tag. Requires: the shard has no log.
inline std::uint32_t holds_of_turn(LaneContext& ctx, const Shard& shard) {
  return ctx.turn.emits() + (ctx.turn.holds_record() ? hold_for_messages(ctx, shard) : 0);
}

// Kafka has acknowledged an output of the record. Requires: its partition is here.
void release_output(const Origin& origin, std::uint64_t tag);
// A tell is committed, or an ask has had its `on_reply`, which holds `more` places. Nothing happens where the
// partition has left: the record is read again.
void release_message(const LaneContext& ctx, std::uint64_t tag, std::uint32_t more = 0);

}  // namespace shoal::lanes
