#include "host/engine/turns/turn_timing.hpp"

#include <fmt/core.h>
#include <xxhash.h>

#include <algorithm>
#include <optional>

#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/engine/turns/record_time.hpp"
#include "host/engine/turns/replayed_letter.hpp"

namespace shoal::lanes {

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

}  // namespace

// Punctual input holds the watermark until it has run, so the answer is the same after any wait.
shoal_timing timing_of(const Turn& turn, std::span<const TypeNumber> upstream, std::int64_t watermark_ms) {
  const shoal_turn& abi = *turn.abi();
  if (abi.phase == SHOAL_PHASE_ALARM) return SHOAL_TIMING_TIMED;
  if (abi.phase != SHOAL_PHASE_RECEIVE || abi.event_time_ms < std::max<std::int64_t>(watermark_ms, 0))
    return SHOAL_TIMING_UNTIMED;
  if (abi.record != nullptr)
    return abi.record->timing == SHOAL_TIMING_TIMED ? SHOAL_TIMING_TIMED : SHOAL_TIMING_UNTIMED;
  const auto sender = sending_entity_of(turn);
  return sender && std::ranges::count(upstream, sender->type) > 0 ? SHOAL_TIMING_TIMED : SHOAL_TIMING_UNTIMED;
}

bool refuse_late_input(Turn& turn, std::span<const TypeNumber> upstream, std::int64_t watermark_ms) {
  if (const shoal_record* record = turn.abi()->record) {
    if (turn.ask_reply() != nullptr || !is_record_late(*record, watermark_ms)) return false;
    const Envelope* tell = turn.message();
    if (tell != nullptr && tell->is_forward() && ForwardedRecord(to_view(tell->body())).runs_if_late())
      return false;
    turn.set_error(why_untimely(*record, watermark_ms));
    return true;
  }
  const auto sender = sending_entity_of(turn);
  if (!sender || std::ranges::count(upstream, sender->type) == 0) return false;
  const std::int64_t time_ms = turn.message()->event_time_ms();
  if (time_ms < 0 || time_ms >= watermark_ms) return false;
  turn.set_error(
      fmt::format("the tell's event time is {} ms below its shard's watermark, so its windows may "
                  "have closed: discard it, or reset the pipeline to process all input again",
                  watermark_ms - time_ms));
  return true;
}

std::uint64_t origin_hash_of(const Turn& turn) {
  if (const shoal_record* record = turn.abi()->record)
    return XXH3_64bits(record->topic.data, record->topic.size) +
           static_cast<std::uint32_t>(record->partition);
  const auto sender = sending_entity_of(turn);
  return sender ? XXH3_64bits_withSeed(sender->id.data(), sender->id.size(), sender->type.value) : 0;
}

}  // namespace shoal::lanes
