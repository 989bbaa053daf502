#include "host/engine/inputs/lane_breakers.hpp"

#include <spdlog/spdlog.h>

#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::engine {

// A turn that refuses its message shows that the module can handle the input. A filter shows nothing.
void note_rejection(const LaneContext& ctx, const Shard& shard, std::string_view key, DeadLetterReason reason,
                    CircuitBreaker::Rejected when) {
  if (reason == DeadLetterReason::refused_by_turn) return shard.breaker().succeeded();
  // No repair makes late input punctual, and an open breaker would hold the watermark of the whole pipeline.
  if (reason == DeadLetterReason::late) return;
  // An entity is parked in this way so that the others can continue.
  if (reason == DeadLetterReason::parked && shard.guard().is_parked(key)) return;
  if (!is_unintended(reason) || !shard.breaker().rejected(key, when, ctx.turn.steady_now_ns() / ns_per_ms))
    return;
  const TypePlan& plan = ctx.shards.find(shard.type_number())->plan;
  if (plan.counters != nullptr) count(plan.counters->breaker_trips);
  spdlog::error(
      "type {} shard {}: its circuit breaker has opened after {} consecutive dead letters, most recently {}: "
      "run 'shoal why'",
      shard.type().name, shard.id().value, plan.policy.breaker.rejections_max, name_of(reason));
}

void note_dequeued(const LaneContext& ctx, const Shard& shard, std::string_view key,
                   const TurnResult& result) {
  if (result.reason != DeadLetterReason::none)
    return note_rejection(ctx, shard, key, result.reason, CircuitBreaker::Rejected::from_mailbox);
  if (!result.retained) shard.breaker().succeeded();
}

void tick_breakers(const LaneContext& ctx) {
  const std::int64_t now_ms = ctx.turn.steady_now_ns() / ns_per_ms;
  for (const LaneType& type : ctx.shards.types()) {
    if (type.plan.policy.breaker.rejections_max == 0) continue;
    std::vector<std::uint32_t> tripped;
    type.for_each_awake([&](Shard& shard) {
      shard.breaker().tick(now_ms);
      if (shard.breaker().is_tripped(now_ms)) tripped.push_back(shard.id().value);
      if (shard.may<Work::consumed_record>()) shard.release_breaker_held();
    });
    if (type.plan.counters != nullptr) type.plan.counters->open_breakers.publish(std::move(tripped));
  }
}

}  // namespace shoal::engine
