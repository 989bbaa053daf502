#include "host/engine/outputs/retained_outputs.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/outputs/output_issues.hpp"
#include "host/engine/outputs/record_holds.hpp"

namespace shoal::engine {

void RetainedOutputs::add(std::uint64_t tag, kafka::RecordCopy record, Failure failure) {
  const auto output = static_cast<OutputIndex>(output_of(tag));
  RefusedEmits::Refused refused{{ctx_.table.sinks[output], std::move(record)}, output, failure.reason};
  ctx_.origin_of(tag).partition->retain(bytes_of(refused.emit));
  outputs_.add({journal::Sequence{tag}, added_count_++}, std::move(refused), failure.too_large);
}

void RetainedOutputs::retry() {
  drop_orphans();
  if (!all().empty() && !ctx_.is_draining()) send_due();
  show_stuck_letters();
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
    const journal::EmitId id = (next++)->first;
    if (ctx_.origin_of(id.sequence.value).partition == nullptr && !outputs_.is_in_flight(id)) drop(id);
  }
}

void RetainedOutputs::send_due() {
  outputs_.send_again(ctx_.steady_ns(), [this](const RefusedEmits::Refused& refused, std::size_t attempt) {
    return refused.add_to(ctx_.outbox(), tag_of_letter_again(attempt));
  });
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
