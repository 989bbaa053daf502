#include "host/engine/outputs/output_issues.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

namespace shoal::engine {

namespace {

std::string describe_stall(const Shard& shard) {
  const ShardJournal& journal = *shard.journal();
  return fmt::format("the outputs of type {} shard {} wait in its log and are retried automatically{}: {}",
                     shard.type().name, shard.id().value,
                     journal.are_outputs_stalled() ? ", and the shard accepts no input" : "",
                     journal.transactions().stall());
}

std::string_view next_step_for(const RefusedEmits::Refused& refused) {
  if (refused.output) return "fix the cause: they are retried automatically";
  return refused.emit.sink.starts_with(dead_letters_prefix)
             ? "set it as the dead_letter_topic of a source or a type"
             : "add it to [[sinks]]";
}

std::string describe_refused(const LaneContext& ctx, const Shard& shard) {
  const ShardJournal& journal = *shard.journal();
  const RefusedEmits& refused = journal.emits().refused();
  const RefusedEmits::Refused& first = *refused.stuck();
  return fmt::format(
      "type {} shard {} retains outputs that cannot be sent ({}), the first to sink '{}'{}: {}; {}{}",
      shard.type().name, shard.id().value, refused.all().size(), first.emit.sink,
      first.output ? fmt::format(", topic {}", ctx.table.outputs[*first.output].topic) : "", first.reason,
      next_step_for(first), journal.are_outputs_stalled() ? "; until then the shard accepts no input" : "");
}

}  // namespace

std::string describe_stuck_shards(LaneContext& ctx) {
  std::string text;
  std::size_t others = 0;
  ctx.shards.for_each_awake_durable([&](const Shard& shard) {
    const bool is_stalled = !shard.journal()->transactions().stall().empty();
    if (!shard.is_open() || (!is_stalled && shard.journal()->emits().refused().stuck() == nullptr)) return;
    if (text.empty()) {
      text = is_stalled ? describe_stall(shard) : describe_refused(ctx, shard);
    } else {
      ++others;
    }
  });
  if (others > 0) text += fmt::format("; {} more shards of the lane are affected", others);
  return text;
}

std::string describe_stuck_letters(const LaneContext& ctx, const RefusedEmits::Refused& letter,
                                   std::size_t count) {
  return fmt::format("topic {} rejects dead letters ({} waiting): {}; {}",
                     ctx.table.outputs[*letter.output].topic, count, letter.reason, next_step_for(letter));
}

std::string describe_blocking_output(const RejectedOutput& output) {
  return fmt::format("an output to topic {} was rejected: {}; fix the cause: it is retried automatically",
                     output.topic, output.reason);
}

void log_rejected_replay(const RejectedOutput& output) {
  spdlog::error("an output of a replayed dead letter to topic {} was rejected: {}", output.topic,
                output.reason);
}

void log_lost_output(const RejectedOutput& output) {
  spdlog::error(
      "an output to topic {} is lost, because it did not come from a Kafka record that could be replayed: {}",
      output.topic, output.reason);
}

void log_given_up_hold(std::string_view topic) {
  spdlog::error("outputs to topic {} can no longer be held, and are sent although {}", topic, why_held);
}

}  // namespace shoal::engine
