#pragma once
// run_last_turn makes the last call into an entity, `on_stop`, before the entity's object is destroyed.

#include "host/engine/counters/turn_watch.hpp"
#include "host/engine/turns/turn.hpp"
#include "host/engine/turns/turn_capture.hpp"
#include "host/modules/entity_type.hpp"

namespace shoal::engine {

// `slot` points to the entity's object. If `on_stop` fails, only its own effects are discarded, not those
// that `turn` has collected before. The entity is destroyed either way. `capture` may be null.
// Requires: `turn` has begun, and is registered in `watch`, which tracks the running call for diagnostics.
inline void run_last_turn(const modules::EntityType& type, void* slot, Turn& turn, shoal_stop_reason reason,
                          TurnWatch& watch, TurnCapture* capture = nullptr) {
  if (!type.behaviour.takes_stops()) return;
  const Turn::Mark before = turn.mark_now();
  turn.enter(SHOAL_PHASE_STOP);
  watch.enter_last();
  const std::size_t replies = turn.changes().replies.size();
  const auto on_stop = [&] { return type.behaviour.on_stop(slot, turn.abi(), reason); };
  const shoal_status status = capture == nullptr ? on_stop() : capture->run(turn, type, slot, on_stop);
  if (capture != nullptr) capture->set_outcome(turn, status);
  if (status == SHOAL_STATUS_OK) return;
  turn.roll_back_to(before);
  turn.changes().replies.resize(replies);
}

}  // namespace shoal::engine
