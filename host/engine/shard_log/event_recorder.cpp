#include "host/engine/shard_log/event_recorder.hpp"

namespace shoal::engine {

Recorder::Outcome EventRecorder::record(Turn& turn, std::string_view id, const void* slot,
                                        DurableState& state) {
  const DurableTurn& recorded = *turn.durable();
  if (recorded.events().empty() && !recorded.replaces_state() && !next_.is_needed_by(turn)) {
    next_.skip_turn(turn);
    return {};
  }
  const modules::EntityType& type = *turn.entity().type;
  events_.clear();
  for (const DurableTurn::Event& event : recorded.events()) {
    if (turn.erases()) break;
    const modules::EventTable::Identity& identity = type.events[event.index];
    events_.push_back({identity.number, identity.version, recorded.bytes_of(event)});
  }
  next_.add_turn(turn, id);
  journal::Effects effects = next_.effects();
  if (!events_.empty()) effects.module_version = type.build;
  const std::uint64_t revision =
      turn.erases() ? 0 : state.revision + (recorded.replaces_state() ? 1 : events_.size());
  journal::RecordBody body =
      journal::TurnRecord{id, revision, type.behaviour.state_version(), events_, effects};
  if (recorded.replaces_state() || (recorded.logs_state() && !events_.empty())) [[unlikely]]
    replace_with_state(body, type, slot);
  const bool lacks_state = recorded.replaces_state() && !std::holds_alternative<journal::States>(body);
  if (lacks_state || lacks_dead_letter(turn) || !next_.fits(body)) {
    next_.discard();
    turn.set_error(why_too_large(turn, "events, outputs and messages"));
    return {.status = SHOAL_STATUS_TOO_LARGE};
  }
  state.revision = revision;
  next_.append(body);
  next_.accept_turn(turn, id);
  return {.names_entity = true};
}

// The events stay if the state is too large.
void EventRecorder::replace_with_state(journal::RecordBody& body, const modules::EntityType& type,
                                       const void* slot) {
  const auto& turn = std::get<journal::TurnRecord>(body);
  state_bytes_.clear();
  if (type.behaviour.save(slot, next_.log().turn_bytes_max(), state_bytes_) != SHOAL_STATUS_OK) return;
  state_ = {turn.entity,
            turn.revision,
            type.behaviour.state_version(),
            {reinterpret_cast<const char*>(state_bytes_.data()), state_bytes_.size()}};
  const journal::RecordBody states = journal::States{{&state_, 1}, turn.effects};
  if (next_.fits(states)) body = states;
}

// Effects that belong to no turn go into a States record without states.
void EventRecorder::append_staged() { next_.append(journal::States{{}, next_.effects()}); }

}  // namespace shoal::engine
