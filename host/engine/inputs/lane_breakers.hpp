#pragma once
// These functions drive the circuit breakers of a lane's shards. See entities/failures/circuit_breaker.hpp.
// [lane]

#include <string_view>

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Reports a Kafka record or reliable tell that has become a dead letter to its shard's breaker.
void note_rejection(const LaneContext& ctx, const Shard& shard, std::string_view key, DeadLetterReason reason,
                    CircuitBreaker::Rejected when);

// Reports the outcome of a Kafka record or reliable tell that has just arrived.
[[gnu::always_inline]] inline void note_arrival(const LaneContext& ctx, const Shard& shard,
                                                std::string_view key, const TurnResult& result) {
  if (result.reason != DeadLetterReason::none) [[unlikely]]
    return note_rejection(ctx, shard, key, result.reason, CircuitBreaker::Rejected::on_arrival);
  result.retained ? shard.breaker().queued() : shard.breaker().succeeded();
}

// Reports the outcome of one that has waited in its entity's mailbox.
void note_dequeued(const LaneContext& ctx, const Shard& shard, std::string_view key,
                   const TurnResult& result);

// Publishes the open breakers, begins the probes that are due, and schedules the queued records that a
// breaker no longer holds. Call it at each tick.
void tick_breakers(const LaneContext& ctx);

}  // namespace shoal::engine
