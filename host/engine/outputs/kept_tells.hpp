#pragma once
// These functions finish and acknowledge the kept tells that a shard without a log has received. Such a tell
// is finished when its turn has ended, and that turn's emits and reliable tells are acknowledged. See
// shard_tables/tells.md. [lane]

#include <cstdint>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Called after each attempt to run a tell that the shard has taken. The lane's Turn must still be that
// attempt's.
void settle_kept_tell(LaneContext& ctx, Shard& shard, const Envelope& tell, const TurnResult& result);
// Replaces one of the holds of the tell with this tag by `more` new ones.
void release_kept_tell(LaneContext& ctx, std::uint64_t tag, std::uint32_t more = 0);
// Takes an emit that Kafka has rejected. It is retried until the lane option `progress_warning` has passed,
// and then makes its tell a dead letter.
void reject_kept_emit(LaneContext& ctx, const kafka::DeliveryReport& report);
// Adds the rejected emits that are due to the lane's outbox. Call it at each periodic tick.
void retry_kept_emits(LaneContext& ctx);

// Sends the shard's scheduled acknowledgements with the lane's next outputs or, if the shard is durable, with
// its next commit.
void acknowledge_later(LaneContext& ctx, Shard& shard);
// Adds the scheduled acknowledgements of the shards without a log to the lane's outgoing messages.
void acknowledge_kept_tells(LaneContext& ctx);

}  // namespace shoal::engine
