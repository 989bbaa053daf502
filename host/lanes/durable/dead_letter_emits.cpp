#include "host/lanes/durable/dead_letter_emits.hpp"

#include <cstddef>

#include "host/lanes/turns/dead_letter_record.hpp"
#include "host/lanes/turns/partition_plan.hpp"

namespace shoal::lanes {

// The letter goes into the turn's own record if there is room for both, so that no crash comes between them.
// A turn that has sent something leaves no choice: its emits bear the number of that record.
void DeadLetterEmits::add_to_turn(Turn& turn) const {
  constexpr DeadLetterReason reason = DeadLetterReason::refused_by_turn;
  const shoal_record& record = *needs_.recorded->record();
  const bool has_record =
      needs_.takes_events && (!needs_.recorded->events().empty() || needs_.recorded->reminders() > 0);
  const std::size_t bytes = record.key.size + record.value.size + needs_.recorded->bytes();
  if (turn.sends() || (has_record && bytes <= needs_.next.bytes_max() / 2)) {
    if (send(turn, record, reason)) turn.sent_dead_letter();
    return;
  }
  if (!stage(turn, record, reason) || !needs_.takes_events) return;
  if (!has_record) {
    needs_.positions.stage(needs_.recorded->source(), record);
    needs_.recorded->set_record(nullptr);
  }
  needs_.recorder.append_staged();
}

bool DeadLetterEmits::add(Turn& turn, const shoal_record& record, DeadLetterReason reason) const {
  // A turn that refused the record has noted its position already.
  const bool is_refused = reason == DeadLetterReason::refused_by_turn;
  if (!output_of_letter(*needs_.recorded->source().plan, record)) {
    if (!is_refused) needs_.positions.add_unlogged(needs_.recorded->source(), record);
    return true;
  }
  if (turn.has_sent_dead_letter()) {
    if (is_refused) return true;
  } else if (!stage(turn, record, reason)) {
    return false;
  }
  needs_.positions.stage(needs_.recorded->source(), record);
  needs_.hold_outputs(turn);
  if (needs_.takes_events) needs_.recorder.append_staged();
  return true;
}

// The letter becomes the turn's last emit. False where the outbox has no room.
bool DeadLetterEmits::send(Turn& turn, const shoal_record& record, DeadLetterReason reason) const {
  const PartitionPlan& plan = *needs_.recorded->source().plan;
  DeadLetterRecord letter(record, {plan.topic, needs_.type, reason, turn.error()});
  letter.add_header(emit_id_header, needs_.recorded->emit_id(turn.emits()));
  return turn.send(letter.to(*plan.dead_letters, 0));
}

// The letter goes into the next record that has room. Requires: all else that the turn sent is recorded.
bool DeadLetterEmits::stage(Turn& turn, const shoal_record& record, DeadLetterReason reason) const {
  std::size_t bytes = 0;
  for (bool is_alone = needs_.next.bytes() == 0;; is_alone = true) {
    turn.set_tag(needs_.next.number_emits(*needs_.recorded));
    const bool is_sent = send(turn, record, reason);
    bytes = turn.bytes_emitted() + effects_bytes_beside;
    if (is_sent && needs_.next.bytes() + bytes <= needs_.next.bytes_max() / 8 * 7) break;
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

}  // namespace shoal::lanes
