#include "host/engine/outputs/retained_outputs.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "host/engine/outputs/output_issues.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "host/engine/turns/topic_retention.hpp"

namespace shoal::engine {

namespace {

// An untracked emit is one that no input waits for, such as that of a non-durable entity's alarm. It is kept
// only while its topic's retention would delete it. No back-pressure reaches its cause, so beyond this limit
// it is sent anyway, and a consumer that keeps up still gets it.
constexpr std::size_t untracked_bytes_max = 8 * 1024 * 1024;

bool is_untracked(std::uint64_t tag) { return origin_number_of(tag) == 0; }

// The host reads the retention only of its current sinks.
bool may_hold(const LaneContext& ctx, OutputIndex output) {
  return !ctx.is_draining() && std::ranges::count(ctx.table.sinks.sinks(), output) > 0;
}

void give_up_hold(LaneContext& ctx, RefusedEmits::Refused held) {
  const SinkTiming& timing = ctx.table.sinks.timing(*held.output);
  const std::string_view topic = ctx.table.outputs[*held.output].topic;
  std::int64_t& timestamp_ms = held.emit.record.timestamp_ms;
  timestamp_ms = timing.uses_present ? -1 : held_timestamp(timestamp_ms);
  if (!held.add_to(ctx.outbox(), 0)) return log_lost_output({topic, "the host's output buffer is full"});
  if (timing.retention && timing.retention->note_given_up()) log_given_up_hold(topic);
}

// The cause of a hold may end during a round of retries, after the oldest emit has been refused again.
bool would_overtake(const RefusedEmits& outputs, const RefusedEmits::Refused& emit) {
  const auto oldest = outputs.all().lower_bound({journal::Sequence{with_output(0, *emit.output)}});
  if (emit.reason != why_held || oldest == outputs.all().end()) return false;
  const auto& [id, other] = *oldest;
  return &other != &emit && other.output == emit.output && other.reason == why_held &&
         !outputs.is_in_flight(id);
}

void show_untracked(const LaneContext& ctx, const RefusedEmits::Emits& all) {
  std::map<OutputIndex, std::size_t> counts;
  for (const auto& [id, refused] : all) {
    if (is_untracked(id.sequence.value)) ++counts[*refused.output];
  }
  for (const OutputIndex sink : ctx.table.sinks.sinks()) {
    if (const auto& retention = ctx.table.sinks.timing(sink).retention)
      retention->show_untracked(ctx.options.index, counts.contains(sink) ? counts[sink] : 0);
  }
}

}  // namespace

void RetainedOutputs::add(std::uint64_t tag, kafka::RecordCopy record, Failure failure) {
  const auto output = static_cast<OutputIndex>(output_of(tag));
  RefusedEmits::Refused refused{{ctx_.table.sinks[output], std::move(record)}, output, failure.reason};
  if (!is_untracked(tag)) {
    ctx_.origin_of(tag).partition->retain(bytes_of(refused.emit));
  } else if (outputs_.bytes() >= untracked_bytes_max || !may_hold(ctx_, output)) {
    return give_up_hold(ctx_, std::move(refused));
  }
  // An untracked emit's tag may be 0, and RefusedEmits never retries the id {0, 0}.
  outputs_.add({journal::Sequence{tag}, ++added_count_}, std::move(refused), failure.too_large);
}

void RetainedOutputs::retry() {
  drop_orphans();
  if (!all().empty() && !ctx_.is_draining()) send_due();
  show_stuck_letters();
  show_untracked(ctx_, all());
}

void RetainedOutputs::reported(const kafka::DeliveryReport& report) {
  const std::uint64_t attempt = lower_bits(report.tag, emit_ticket_bits);
  if (!report.ok) return outputs_.refused_again(attempt, report);
  finish(outputs_.taken(attempt));
}

void RetainedOutputs::replace(const journal::EmitId& id, RefusedEmits::Refused letter) {
  LanePartition& partition = *ctx_.origin_of(id.sequence.value).partition;
  partition.retain(bytes_of(letter.emit));
  partition.release(bytes_of(outputs_.remove(id).mapped().emit));
  outputs_.add(id, std::move(letter));
}

// If a partition has closed, its next reader produces its outputs again.
void RetainedOutputs::drop_orphans() {
  for (auto next = all().begin(); next != all().end();) {
    const journal::EmitId id = next->first;
    const RefusedEmits::Refused& refused = (next++)->second;
    if (ctx_.origin_of(id.sequence.value).partition != nullptr || outputs_.is_in_flight(id)) continue;
    if (is_untracked(id.sequence.value)) {
      if (refused.reason != why_held) {
        log_lost_output({ctx_.table.outputs[*refused.output].topic, refused.reason});
      } else if (may_hold(ctx_, *refused.output)) {
        continue;
      } else {
        give_up_hold(ctx_, refused);
      }
    }
    drop(id);
  }
}

void RetainedOutputs::send_due() {
  std::vector<std::size_t> waiting;
  outputs_.send_again(ctx_.steady_ns(), [&](const RefusedEmits::Refused& refused, std::size_t attempt) {
    if (!would_overtake(outputs_, refused))
      return refused.add_to(ctx_.outbox(), tag_of_letter_again(attempt));
    waiting.push_back(attempt);
    return true;
  });
  for (const std::size_t attempt : waiting) outputs_.refused_again(attempt, {.reason = why_held});
}

// A rejected emit is reported as the issue of its partition instead.
void RetainedOutputs::show_stuck_letters() const {
  const auto stuck = std::ranges::find_if(all(), [this](const auto& one) {
    const auto& [id, refused] = one;
    return ctx_.origin_of(id.sequence.value).partition != nullptr && refused.is_stuck &&
           ctx_.table.sinks.is_dead_letters(*refused.output);
  });
  ctx_.counters.retained_letters.show(
      stuck == all().end() ? "" : describe_stuck_letters(ctx_, stuck->second, all().size()));
}

void RetainedOutputs::finish(const RefusedEmits::Emits::node_type& output) const {
  const std::uint64_t tag = output.key().sequence.value;
  const Origin& origin = ctx_.origin_of(tag);
  if (origin.partition == nullptr) return;  // the partition has been reopened since
  origin.partition->release(bytes_of(output.mapped().emit));
  if (!ctx_.table.sinks.is_dead_letters(static_cast<OutputIndex>(output_of(tag))))
    origin.partition->rejected_emit_ended();
  release_output(ctx_, origin, tag);
}

}  // namespace shoal::engine
