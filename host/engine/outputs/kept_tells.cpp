#include "host/engine/outputs/kept_tells.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t kept_emit_pause_ns = 1'000 * ns_per_ms;

TellFailure failure_of_tell(const TellMark& tell, const modules::EntityType& type, DeadLetterReason reason,
                            std::string error) {
  return {tell.number, reason, std::move(error), type.module_id + " " + type.module_version};
}

void finish_kept_tell(LaneContext& ctx, Shard& shard, const TellMark& tell) {
  shard.tells().hold(tell);
  shard.tells().arrivals().acknowledge_later(tell);
  acknowledge_later(ctx, shard);
}

}  // namespace

void settle_kept_tell(LaneContext& ctx, Shard& shard, const Envelope& tell, const TurnResult& result) {
  Turn& turn = ctx.turn;
  const TellMark mark = tell.tell_mark();
  const std::uint64_t tag = tell.hold_tag();
  const std::uint32_t holds = turn.emits() + (turn.holds_record() ? shard.tells().collect(turn) : 0);
  const bool has_failed = result.reason != DeadLetterReason::none;
  if (holds == 0 && !has_failed && !result.retained && ctx.tell_holds.find(tag) == nullptr)
    return finish_kept_tell(ctx, shard, mark);
  TellHolds::Held& held = ctx.tell_holds.add(tag, shard, mark);
  held.count += holds;
  if (has_failed) held.failure = failure_of_tell(mark, *turn.entity().type, result.reason, turn.error());
  if (!result.retained) release_kept_tell(ctx, tag);
}

void release_kept_tell(LaneContext& ctx, std::uint64_t tag, std::uint32_t more) {
  TellHolds::Held* held = ctx.tell_holds.find(tag);
  if (held == nullptr) return;
  held->count = held->count + more - 1;
  if (held->count > 0) return;
  if (held->failure) held->shard->tells().failures().add(held->mark, *held->failure);
  finish_kept_tell(ctx, *held->shard, held->mark);
  ctx.tell_holds.erase(tag);
}

// Another turn would repeat the first one's other effects, so an operator decides on that.
void reject_kept_emit(LaneContext& ctx, const kafka::DeliveryReport& report) {
  TellHolds::Held* held = ctx.tell_holds.find(report.tag);
  if (held == nullptr) return;
  const auto output = static_cast<OutputIndex>(output_of(report.tag));
  const std::int64_t now_ns = ctx.steady_ns();
  if (!held->rejected_ns) held->rejected_ns = now_ns;
  if (std::chrono::nanoseconds(now_ns - *held->rejected_ns) < ctx.options.progress_warning) {
    return ctx.tell_holds.add_retry({ticket_of(report.tag),
                                     now_ns + kept_emit_pause_ns,
                                     {{ctx.table.sinks[output], *report.record}, output, report.reason}});
  }
  if (!held->failure) {
    constexpr DeadLetterReason reason = DeadLetterReason::turn_failed;
    const Shard& shard = *held->shard;
    held->failure =
        failure_of_tell(held->mark, shard.generations().old_type(), reason,
                        fmt::format("the turn has run, but its output to topic {} was rejected: {}",
                                    ctx.table.outputs[output].topic, report.reason));
    if (const auto& counters = ctx.shards.find(shard.type_number())->plan.counters)
      count(counters->dead_letters[static_cast<std::size_t>(reason)]);
    spdlog::warn("dead letter: a tell to type {}: {}", shard.type().name, held->failure->error);
  }
  release_kept_tell(ctx, report.tag);
}

// If a tell's shard has closed, its next turn emits again.
void retry_kept_emits(LaneContext& ctx) {
  for (TellHolds& holds = ctx.tell_holds; !holds.retries().empty(); holds.pop_retry()) {
    const TellHolds::Retry& retry = holds.retries().front();
    if (retry.due_ns > ctx.steady_ns()) return;
    if (holds.find(retry.tag) != nullptr && !retry.refused.add_to(ctx.outbox(), retry.tag)) return;
  }
}

void acknowledge_later(LaneContext& ctx, Shard& shard) {
  if (!shard.tells().begin_acknowledging()) return;
  ctx.shared_state.lists.add(shard.is_durable() ? ShardList::acknowledging : ShardList::acknowledging_kept,
                             shard);
}

void acknowledge_kept_tells(LaneContext& ctx) {
  std::vector<Shard*>& shards = ctx.shared_state.lists[ShardList::acknowledging_kept];
  for (const Shard* shard : shards) {
    ShardTells& tells = shard->tells();
    tells.end_acknowledging();
    tells.take_acknowledgements([&](EnvelopeParts parts, HostIndex host) {
      TellMark mark = *parts.tell;
      const std::string failures = tells.failures().report(parts.shard, mark);
      parts.tell = &mark;
      if (!failures.empty()) parts.body = to_bytes(std::string_view(failures));
      ctx.outgoing().add_unbounded(parts).set_route({LaneAddress::nobody_lane, host}, 0);
    });
  }
  shards.clear();
}

}  // namespace shoal::engine
