#include "host/engine/outputs/outflow.hpp"

#include "host/engine/turns/dead_letter_record.hpp"

namespace shoal::engine {

std::uint32_t Outflow::add_dead_letter(const SourceReader& reader, const LanePartition& partition,
                                       DeadLetterReason reason) {
  const Input& input = ctx_.turn.input();
  const shoal_record& record = *input.record();
  const std::uint64_t tag = input.tag();
  const modules::KnownType& type = partition.shard().generations().known();
  const bool has_format = !reader.plan().preparation.format.empty();
  if (const auto framing = framing_error(record.value);
      framing && reason == DeadLetterReason::undecodable && !has_format)
    ctx_.turn.set_error(*framing);
  messages_.dead_letters().add(input, {.type = type.name,
                                       .message = type.message(*input.message_number()).name,
                                       .reason = reason,
                                       .detail = ctx_.turn.error(),
                                       .source = reader.plan().name,
                                       .has_format = has_format});
  ShardJournal* journal = partition.shard().journal();
  if (journal != nullptr && journal->dead_letters().add(ctx_.turn, reason)) return 0;
  const auto output = output_of_letter(partition.plan(), record);
  if (!output) return 0;
  if (journal != nullptr)
    journal->add_part(ctx_.turn);  // it reveals the shard's state, so it waits for the commit
  Outbox& outbox = journal == nullptr ? ctx_.outbox() : ctx_.held.open().outputs.records;
  const LetterStamp stamp = journal != nullptr ? journal->dead_letters().add_oversized(ctx_.turn, tag)
                                               : LetterStamp{partition.shard().requests().letters().unsettled(
                                                                 derive_letter_id(record, type.number)),
                                                             ctx_.next_letter_order()};
  DeadLetterRecord letter(input, cause_of(ctx_.turn, reason, stamp));
  const OutboxRecord sent = letter.to(*output, tag);
  if (!outbox.add(sent)) {
    outputs_.retained().add(with_output(tag, *output),
                            kafka::copy_of(sent.key, sent.value, sent.headers, sent.timestamp_ms),
                            {.reason = "it exceeds the size of the host's output buffer",
                             .too_large = !fits(sent, outbox_bytes_max)});
  }
  return 1;
}

}  // namespace shoal::engine
