#include "host/engine/outputs/record_holds.hpp"

#include <cstdint>

#include "host/engine/messages/output_tag.hpp"
#include "host/engine/outputs/kept_tells.hpp"
#include "host/engine/partitions/source_reader.hpp"

namespace shoal::engine {

std::uint32_t hold_for_messages(LaneContext& ctx, const Shard& shard) {
  Turn& turn = ctx.turn;
  const auto asks = static_cast<std::uint32_t>(turn.outgoing().asks_since(turn.sending_from().outgoing));
  const std::uint32_t messages = asks + shard.tells().collect(turn);
  if (LanePartition* partition = ctx.origin_of(turn.tag()).partition) partition->await_messages(messages);
  return messages;
}

void release_output(LaneContext& ctx, const Origin& origin, std::uint64_t tag) {
  OffsetLedger& ledger = origin.partition->ledger();
  const Ticket ticket = ledger.ticket_of(ticket_of(tag), ticket_bits);
  if (ShardJournal* journal = origin.partition->shard().journal()) [[unlikely]] {
    if (!journal->is_open()) return;
    ctx.shards.use(origin.partition->shard());
    journal->dead_letters().oversized_acknowledged(tag);
    ctx.held.add_part(*journal, journal->ownership(), ctx.held.open().outputs.mark());
    return journal->hold_record(origin.partition->origin(), ticket);
  }
  const RecordEnd end = ledger.end(ticket);
  if (ledger.acknowledge(ticket)) origin.reader->finished(*origin.partition, end);
}

void release_message(LaneContext& ctx, std::uint64_t tag, std::uint32_t more) {
  if (is_of_kept_tell(tag)) return release_kept_tell(ctx, tag, more);
  const Origin& origin = ctx.origin_of(tag);
  if (origin.partition == nullptr) return ctx.replay_holds.release(tag, more);
  OffsetLedger& ledger = origin.partition->ledger();
  const Ticket ticket = ledger.ticket_of(ticket_of(tag), ticket_bits);
  ledger.more(ticket, more, ledger.end(ticket));
  origin.partition->message_ended();
  release_output(ctx, origin, tag);
}

}  // namespace shoal::engine
