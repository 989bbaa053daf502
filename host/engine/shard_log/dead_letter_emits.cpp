#include "host/engine/shard_log/dead_letter_emits.hpp"

#include <cstddef>
#include <cstdint>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "host/engine/turns/partition_plan.hpp"

namespace shoal::engine {
namespace {

// Whether the turn's input is a forwarded record whose source has no dead-letter topic.
bool is_only_counted(const Turn& turn) {
  const Envelope* tell = turn.message();
  return tell != nullptr && tell->is_forward() && !ForwardedRecord(to_view(tell->body())).letter_sink();
}

}  // namespace

LetterStamp DeadLetterEmits::next_stamp(const Turn& turn) const {
  if (turn.letter() != nullptr) return {needs_.next.letters().next_id(), turn.letter()->letter.order};
  return {needs_.next.letters().next_id(),
          {needs_.next.sequence().value, needs_.next.emit_count() + turn.emits()}};
}

// Another shard will get the replay of a misplaced record.
LetterStamp DeadLetterEmits::stamp_for(const Turn& turn, const shoal_record& record) const {
  LetterStamp stamp = next_stamp(turn);
  const Catalogue::Entry* type =
      turn.options().catalogue == nullptr ? nullptr : turn.options().catalogue->find(needs_.type);
  if (type != nullptr && needs_.recorded->source().worker.empty() &&
      (!is_entity_id(to_view(entity_id_of(record)), *type->placement) ||
       type->placement->home(entity_id_of(record)).value != turn.abi()->shard))
    stamp.id = stamp.id.issued_by(turn.abi()->shard);
  return stamp;
}

LetterStamp DeadLetterEmits::add_oversized(const Turn& turn, std::uint64_t tag) {
  const shoal_record& record = *turn.input().record();
  const LetterStamp stamp = stamp_for(turn, record);
  needs_.next.letters().reserve(stamp.id);
  const DurableTurn::SourceMark& source = needs_.recorded->source();
  oversized_[with_output(tag, 0)] = {stamp.id,
                                     {source.source, record.partition, record.offset,
                                      source.finished_below.value, record.timestamp_ms, record_crc(record)}};
  needs_.recorder.append_staged();  // so that the next letter has a later order
  return stamp;
}

void DeadLetterEmits::oversized_acknowledged(std::uint64_t tag) {
  const auto letter = oversized_.extract(with_output(tag, 0));
  if (!letter) return;
  needs_.positions.sum_up_record();
  needs_.positions.stage(letter.mapped().second);
  needs_.next.letters().issue(letter.mapped().first);
  needs_.recorder.append_staged();
}

// This host may not know the dead-letter topic of a removed source.
std::optional<OutputIndex> DeadLetterEmits::route(const Turn& turn, const Envelope* tell) const {
  if (tell != nullptr && tell->is_forward()) {
    const auto sink = ForwardedRecord(to_view(tell->body())).letter_sink();
    if (const auto output = sink ? turn.options().sinks->find_logged(*sink) : std::nullopt) return output;
  }
  if (needs_.routes == nullptr) return std::nullopt;
  // A sender writes the letters of tells that have failed without a log, or were skipped.
  if (tell != nullptr && tell->type() != needs_.type) {
    const auto own = needs_.routes->configured.find(tell->type());
    if (own != needs_.routes->configured.end() && own->second) return own->second;
  }
  return needs_.routes->find(needs_.type, tell == nullptr ? needs_.type : tell->tell_mark().peer_type);
}

bool DeadLetterEmits::add_to_turn(Turn& turn) const {
  if (turn.input().is_for<PartitionOffset>()) {
    record_refused(turn);
    return true;
  }
  if (is_only_counted(turn)) return true;
  DeadLetterRecord letter(turn.input(), cause_of(turn, DeadLetterReason::refused_by_turn, next_stamp(turn)));
  issue_next();
  return send(turn, letter,
              turn.letter() != nullptr ? turn.letter()->target.dead_letters : route(turn, turn.message()));
}

bool DeadLetterEmits::add(Turn& turn, DeadLetterReason reason, Replay replay) const {
  if (turn.input().is_for<PartitionOffset>()) return record_failed(turn, reason);
  if (is_only_counted(turn)) return true;
  DeadLetterRecord letter(turn.input(), cause_of(turn, reason, next_stamp(turn)));
  if (replay == Replay::record) letter.add_header(letter_header::rerun, "true");
  if (turn.letter() == nullptr) {
    stage_or_truncate(turn, letter, turn.message());
  } else if (!stage(turn, [&] { return send(turn, letter, turn.letter()->target.dead_letters); })) {
    return false;
  }
  issue_next();
  return true;
}

// The letter goes into the turn's own record if both fit, so that no crash can separate them. For a turn with
// outputs there is no choice, because its emits carry that record's sequence.
void DeadLetterEmits::record_refused(Turn& turn) const {
  constexpr DeadLetterReason reason = DeadLetterReason::refused_by_turn;
  const shoal_record& record = *needs_.recorded->record();
  const bool has_record =
      needs_.takes_events &&
      (!needs_.recorded->events().empty() || needs_.recorded->changes_rows_or_reminders() || turn.erases());
  const std::size_t bytes = record.key.size + record.value.size + needs_.recorded->bytes();
  const LetterStamp stamp = stamp_for(turn, record);
  if (turn.sends() || (has_record && bytes <= needs_.next.bytes_max() / 2)) {
    if (!send_record(turn, reason, stamp)) return;
    turn.sent_dead_letter();
    return needs_.next.letters().issue(stamp.id);
  }
  if (!stage(turn, [&] { return send_record(turn, reason, stamp); })) return;
  if (needs_.takes_events && !has_record) {
    needs_.positions.stage(needs_.recorded->source(), record);
    needs_.recorded->drop_record();
    needs_.next.letters().issue(stamp.id);
  } else {
    needs_.next.letters().issue_with_turn(stamp.id);
    needs_.recorded->require_record(letter_mark_bytes);
  }
  if (!needs_.takes_events) return;
  needs_.recorder.append_staged();
}

bool DeadLetterEmits::record_failed(Turn& turn, DeadLetterReason reason) const {
  const shoal_record& record = *turn.input().record();
  // A turn that refused the record has noted its position already.
  const bool is_refused = reason == DeadLetterReason::refused_by_turn;
  if (!output_of_letter(*needs_.recorded->source().plan, record)) {
    if (!is_refused) needs_.positions.add_unlogged(needs_.recorded->source(), record);
    return true;
  }
  if (turn.has_sent_dead_letter()) {
    if (is_refused) return true;
    needs_.next.letters().issue_after_failure();
  } else {
    const LetterStamp stamp = stamp_for(turn, record);
    if (!stage(turn, [&] { return send_record(turn, reason, stamp); })) return false;
    needs_.next.letters().issue(stamp.id);
  }
  needs_.positions.stage(needs_.recorded->source(), record);
  needs_.hold_outputs(turn);
  if (needs_.takes_events) needs_.recorder.append_staged();
  return true;
}

// The letter becomes the turn's last emit. Returns false if the outbox is full.
bool DeadLetterEmits::send_record(Turn& turn, DeadLetterReason reason, const LetterStamp& stamp) const {
  DeadLetterRecord letter(turn.input(), cause_of(turn, reason, stamp));
  letter.add_header(emit_id_header, needs_.recorded->emit_id(turn.emits()));
  return turn.send(letter.to(*needs_.recorded->source().plan->dead_letters, 0));
}

bool DeadLetterEmits::emit_original(Turn& turn, const OutboxRecord& emit) const {
  return stage(turn, [&] {
    std::vector<shoal_header> headers(emit.headers.begin(), emit.headers.end());
    headers.push_back({to_bytes(emit_id_header), to_bytes(needs_.recorded->emit_id(turn.emits()))});
    return turn.send({emit.output, 0, emit.key, emit.value, headers, emit.timestamp_ms});
  });
}

// A letter without a topic goes to a sink that no host has, so PendingEmits retains it.
bool DeadLetterEmits::send(Turn& turn, DeadLetterRecord& letter, std::optional<OutputIndex> output) const {
  letter.add_header(emit_id_header, needs_.recorded->emit_id(turn.emits()));
  if (!output) letter.add_header(dead_letters_prefix, {});
  OutboxRecord record = letter.to(output.value_or(foreign_sink), 0);
  record.timestamp_ms = turn.abi()->now_ns / ns_per_ms;
  return turn.send(record);
}

// Only the letter keeps a tell's body, so a large one gets an empty log record, and part of the headroom. The
// rest is for the end of the tell.
void DeadLetterEmits::stage_or_truncate(Turn& turn, DeadLetterRecord& letter, const Envelope* tell) const {
  const auto send_letter = [&, output = route(turn, tell)] { return send(turn, letter, output); };
  const std::size_t bytes_max = needs_.next.bytes_max();
  if (tell != nullptr && tell->body().size > bytes_max / 2) {
    needs_.recorder.append_staged();
    if (stage(turn, send_letter, needs_.next.log().turn_bytes_max() + bytes_max / 32)) return;
  }
  if (stage(turn, send_letter)) return;
  letter.drop_value();
  stage(turn, send_letter);
}

bool DeadLetterEmits::stage(Turn& turn, const std::function<bool()>& send_letter) const {
  return stage(turn, send_letter, needs_.next.log().turn_bytes_max() - needs_.next.bytes_max() / 8);
}

// The letter goes into the next record that can hold it. Requires: the turn's other outputs are recorded.
bool DeadLetterEmits::stage(Turn& turn, const std::function<bool()>& send_letter,
                            std::size_t record_bytes_max) const {
  std::size_t bytes = 0;
  for (bool is_alone = needs_.next.bytes() == 0;; is_alone = true) {
    turn.set_tag(needs_.next.number_emits(*needs_.recorded));
    const bool is_sent = send_letter();
    bytes = turn.bytes_emitted() + effects_bytes_beside;
    if (is_sent && needs_.next.bytes() + bytes <= record_bytes_max) break;
    turn.take_back_sent();
    if (!is_sent || is_alone) return false;
    if (needs_.next.has_content()) needs_.recorder.append_staged();
  }
  needs_.next.add_emits(turn);
  needs_.next.add_effect_bytes(bytes);
  needs_.hold_outputs(turn);
  turn.sent_is_recorded();
  turn.sent_dead_letter();
  return true;
}

}  // namespace shoal::engine
