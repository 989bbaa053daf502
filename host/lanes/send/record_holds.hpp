// Record holds: without a log, a record is finished only when everything that its turn started is safe. Each
// emit, reliable tell and ask carries the record's tag, and is one hold (outstanding output) in its ledger.
// [lane]
#pragma once

#include <cstdint>

#include "host/lanes/context/lane_context.hpp"

namespace shoal::lanes {

// Registers the asks and reliable tells of a turn that `holds_record()`, and returns their number.
std::uint32_t hold_for_messages(LaneContext& ctx, const Shard& shard);

// Returns the number of holds that the turn which has just ended puts on its record. Call it once for each
// turn with a record's tag. Requires: the shard has no log.
inline std::uint32_t holds_of_turn(LaneContext& ctx, const Shard& shard) {
  return ctx.turn.emits() + (ctx.turn.holds_record() ? hold_for_messages(ctx, shard) : 0);
}

// Called when Kafka has acknowledged an output of the record. Requires: its partition is here.
void release_output(const Origin& origin, std::uint64_t tag);
// Called when a tell is committed, or an ask has had its `on_reply`, which adds `more` holds. Has no effect
// if the partition has left, because the record is then read again.
void release_message(const LaneContext& ctx, std::uint64_t tag, std::uint32_t more = 0);

}  // namespace shoal::lanes
