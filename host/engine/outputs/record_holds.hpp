// These functions delay the offset commit of a Kafka record that a shard without a log has consumed. Such a
// record is finished only when everything that its turn (the entity's handler) started is safe. Each emitted
// record, reliable (retransmitted) tell and ask is one "hold": an outstanding output in the partition's
// OffsetLedger. The output carries a tag that identifies the consumed record. The functions run on the lane
// that consumed the record. [lane]
#pragma once

#include <cstdint>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Registers the asks and reliable tells of a turn for which `holds_record()` is true, and returns how many
// there are.
std::uint32_t hold_for_messages(LaneContext& ctx, const Shard& shard);

// Returns the number of holds that the turn which has just ended puts on the consumed record. Call it once
// for each turn that has a record's tag. Requires: the shard has no log.
inline std::uint32_t holds_of_turn(LaneContext& ctx, const Shard& shard) {
  return ctx.turn.emits() + (ctx.turn.holds_record() ? hold_for_messages(ctx, shard) : 0);
}

// Releases one hold, when Kafka has acknowledged an emitted record. For a durable shard, that is a dead
// letter which was too large for the log, and the hold passes to the commit of its record's position.
// Requires: this lane still has the consumed record's partition.
void release_output(LaneContext& ctx, const Origin& origin, std::uint64_t tag);
// Releases one hold, when the receiver has committed a tell or when an ask's `on_reply` has run. `more` is
// the number of new holds that `on_reply` has added. Has no effect if the partition has left this lane,
// because the record is then consumed again.
void release_message(LaneContext& ctx, std::uint64_t tag, std::uint32_t more = 0);

}  // namespace shoal::engine
