#include "host/engine/context/beat.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

constexpr std::int64_t age_unit_ns = 1'000 * ns_per_ms;

// Any type may emit to any sink, and the rarest emit may be the most urgent one. A type without a log has
// only effects that the host does not see.
bool is_always_awaited(const LaneContext& ctx, const TypePolicy& policy) {
  return !ctx.table.sinks.sinks().empty() || policy.durability == Durability::none || policy.is_timed ||
         policy.is_replicated() || policy.intervals.latency_ns == 0 || !ctx.shared_state.watches.empty() ||
         cluster::active_version() < beat_version;
}

}  // namespace

void note_waiter(LaneContext& ctx, TypeNumber type, std::uint8_t ago_s) {
  std::int64_t& awaited_ns = ctx.shards.find(type)->memory->awaited_ns;
  awaited_ns = std::max(awaited_ns, ctx.steady_ns() - ago_s * age_unit_ns);
}

std::uint8_t unawaited_s(const LaneContext& ctx, const LaneType& type) {
  if (is_always_awaited(ctx, type.plan.policy)) return 0;
  const std::int64_t age_s = (ctx.steady_ns() - type.memory->awaited_ns) / age_unit_ns + 1;
  return static_cast<std::uint8_t>(std::min<std::int64_t>(age_s, awaited_for_s));
}

std::chrono::milliseconds beat_of(const LaneContext& ctx, const LaneType& type) {
  const CommitIntervals& intervals = type.plan.policy.intervals;
  const bool is_awaited = unawaited_s(ctx, type) < awaited_for_s;
  return std::chrono::milliseconds((is_awaited ? intervals.latency_ns : intervals.acknowledgement_ns) /
                                   ns_per_ms);
}

}  // namespace shoal::engine
