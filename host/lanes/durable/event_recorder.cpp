#include "host/lanes/durable/event_recorder.hpp"

namespace shoal::lanes {

Recorder::Outcome EventRecorder::record(Turn& turn, std::string_view id, const void*, DurableState& state) {
  const DurableTurn& recorded = *turn.durable();
  if (recorded.events().empty() && !next_.is_needed_by(turn)) {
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
  const std::uint64_t revision = turn.erases() ? 0 : state.revision + events_.size();
  const journal::RecordBody body =
      journal::TurnRecord{id, revision, type.behaviour.state_version(), events_, effects};
  if (lacks_dead_letter(turn) || !next_.fits(body)) {
    next_.discard();
    turn.set_error(why_too_large(turn, "events, outputs and messages"));
    return {.status = SHOAL_STATUS_TOO_LARGE};
  }
  state.revision = revision;
  next_.append(body);
  next_.accept_turn(turn, id);
  return {.names_entity = true};
}

// Effects that belong to no turn go into a States record without states.
void EventRecorder::append_staged() { next_.append(journal::States{{}, next_.effects()}); }

}  // namespace shoal::lanes
