#include "host/engine/inputs/forward_sender.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/partitions/pending_forwards.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

ForwardSender::Outcome ForwardSender::send(const Consumed& consumed) {
  const auto& [source, partition, message, record, hash] = consumed;
  const Shard& shard = partition.shard();
  const std::string_view id = shard.id_of(record);
  PartitionOrder& order = partition.order();
  const bool forwards_others = source.misplaced == config::MisplacedRecords::forward;
  // An unfinished record that a recovery reads again has had its turn in the merge.
  const bool forwards_own = order.forwards_own && Offset{record.offset} >= partition.replayed_up_to();
  if ((!forwards_others && !forwards_own) || !is_entity_id(id, shard.placement())) return Outcome::stays;
  const ShardId receiver = shard.placement().place(to_bytes(id));
  if (!(receiver == shard.id() ? forwards_own : forwards_others) ||
      partition.is_skipped(Offset{record.offset}))
    return Outcome::stays;
  const auto letters = output_of_letter(partition.plan(), record);
  const std::size_t bytes_max = shard.journal()->forwarder().bytes_max();
  encode_forwarded_record(
      body_, record,
      {partition.source_number(), letters ? ctx_.table.outputs[*letters].topic : std::string_view(),
       source.refuses_crashing, bytes_max - std::min(bytes_max, id.size()),
       partition.time() == nullptr ? no_watermark : partition.time()->watermark().newest_ms(),
       source.time.late_records == config::LateRecords::run});
  if (id.size() + body_.size() > bytes_max) {
    if (receiver != shard.id()) return Outcome::oversized;
    // The record is read again when its turn in the merge has come, and then runs without a tell.
    order.oversized = Offset{record.offset};
    if (std::exchange(order.reads_ahead, false)) order.until_ms = admits_none;
    return Outcome::postponed;
  }
  // Back-pressure acts only between batches.
  if (partition.forward_bytes() >= forward_overdraft_bytes_max) return Outcome::postponed;
  stage(consumed, receiver);
  return Outcome::sent;
}

std::string ForwardSender::why_oversized(const Consumed& consumed) const {
  const Shard& shard = consumed.partition.shard();
  const std::string_view id = shard.id_of(consumed.record);
  return fmt::format(
      "the record at offset {} must be forwarded to shard {}, but has {} bytes, which exceeds {}, or "
      "make the record a dead letter with 'shoal skip {}', and replay that",
      consumed.record.offset, shard.placement().home(to_bytes(id)).value, id.size() + body_.size(),
      TurnLimit::description, shard.type().name);
}

void ForwardSender::stage(const Consumed& consumed, ShardId receiver) {
  const auto& [source, partition, message, record, hash] = consumed;
  ShardJournal& journal = *partition.shard().journal();
  const StoredTell tell{.id = partition.shard().id_of(record),
                        .message = message.name,
                        .body = body_,
                        .sender_id = source.name,
                        .event_time_ms = record.timestamp_ms};
  const TellMark mark =
      journal.forwarder().stage(ctx_.turn, record, partition.forward_type(), receiver, tell);
  Outputs& outputs = ctx_.held.open().outputs;
  ctx_.held.add_part(journal, journal.ownership(), outputs.mark());
  outputs.outgoing.add_unbounded({.type = mark.peer_type,
                                  .shard = receiver,
                                  .message = message.number,
                                  .id = tell.id,
                                  .hash = hash,
                                  .body = to_bytes(body_),
                                  .codec = message.codec,
                                  .tell = &mark,
                                  .sender_id = tell.sender_id});
  if (partition.counters().forwards_pending == 0) sources_.note_forward(mark.peer_type);
  count_forward(partition, Offset{record.offset}, receiver);
}

}  // namespace shoal::engine
