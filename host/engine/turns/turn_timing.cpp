#include "host/engine/turns/turn_timing.hpp"

#include <fmt/core.h>
#include <xxhash.h>

#include <algorithm>
#include <optional>

#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/engine/turns/record_time.hpp"
#include "host/engine/turns/replayed_letter.hpp"

namespace shoal::engine {

namespace {

struct SendingEntity {
  TypeNumber type;
  std::string_view id;
};

// Returns nullopt unless the turn handles a reliable tell or its dead letter.
std::optional<SendingEntity> sending_entity_of(const Turn& turn) {
  const Envelope* tell = turn.message();
  if (tell == nullptr) return std::nullopt;
  if (tell->has_tell_mark()) return SendingEntity{tell->tell_mark().peer_type, tell->sender_id()};
  if (turn.letter() == nullptr) return std::nullopt;
  const Letter& letter = turn.letter()->letter;
  // The number of a renamed type comes from its former name.
  const Catalogue::Entry* sender =
      turn.options().catalogue->find_receiver(letter.header(letter_header::sender_type).value_or(""));
  if (sender == nullptr) return std::nullopt;
  return SendingEntity{sender->type->number, letter.header(letter_header::sender_id).value_or("")};
}

bool is_timed_input(const Turn& turn, std::span<const TypeNumber> upstream) {
  const shoal_turn& abi = *turn.abi();
  if (abi.phase != SHOAL_PHASE_RECEIVE || abi.event_time_ms < 0 || turn.input().is_late) return false;
  if (abi.record != nullptr) return abi.record->timing == SHOAL_TIMING_TIMED;
  const auto sender = sending_entity_of(turn);
  return sender && std::ranges::count(upstream, sender->type) > 0;
}

}  // namespace

// Input holds the shard's watermark at its own until it has run, so the answer is the same after any wait.
// The shard's is higher only for a replayed dead letter, and for a source or an upstream type that was added
// later.
void time_turn(Turn& turn, const TimedNeighbours& neighbours, std::int64_t watermark_ms) {
  const shoal_turn& abi = *turn.abi();
  if (abi.phase == SHOAL_PHASE_ALARM) return turn.set_timing(SHOAL_TIMING_TIMED);
  if (!is_timed_input(turn, neighbours.upstream)) return turn.set_timing(SHOAL_TIMING_UNTIMED);
  turn.set_timing(SHOAL_TIMING_TIMED);
  const Envelope* tell = turn.message();
  const journal::Behind behind = abi.record != nullptr ? journal::Behind(abi.record->behind) : tell->behind();
  if (behind.empty() && abi.event_time_ms >= watermark_ms) [[likely]]
    return;
  const bool runs =
      tell != nullptr && tell->is_forward() && ForwardedRecord(to_view(tell->body())).runs_if_late();
  turn.set_behind(std::max(behind.watermark_ms(abi.event_time_ms), watermark_ms),
                  runs ? journal::Behind::IfLate::run : behind.if_late(), neighbours.downstream);
}

TurnResult refuse_late(Turn& turn) {
  return turn.refuse(DeadLetterReason::late, why_late(turn.abi()->watermark_ms - turn.abi()->event_time_ms));
}

std::uint64_t origin_hash_of(const Turn& turn) {
  if (const shoal_record* record = turn.abi()->record)
    return XXH3_64bits(record->topic.data, record->topic.size) +
           static_cast<std::uint32_t>(record->partition);
  const auto sender = sending_entity_of(turn);
  return sender ? XXH3_64bits_withSeed(sender->id.data(), sender->id.size(), sender->type.value) : 0;
}

}  // namespace shoal::engine
