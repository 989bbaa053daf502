#pragma once
// The last call into an entity (`on_stop`) before its object is destroyed.

#include "host/lanes/telemetry/turn_watch.hpp"
#include "host/lanes/turns/turn.hpp"
#include "host/modules/entity_type.hpp"

namespace shoal::lanes {

// A failed last turn loses only its own effects; the entity is destroyed either way.
// Requires: `turn` has begun, and `watch` shows it.
inline void run_last_turn(const modules::EntityType& type, void* slot, Turn& turn, shoal_stop_reason reason,
                          TurnWatch& watch) {
  if (!type.behaviour.takes_stops()) return;
  const Turn::Mark before = turn.mark_now();
  turn.enter(SHOAL_PHASE_STOP);
  watch.enter_last();
  const std::size_t replies = turn.changes().replies.size();
  if (type.behaviour.on_stop(slot, turn.abi(), reason) == SHOAL_STATUS_OK) return;
  turn.roll_back_to(before);
  turn.changes().replies.resize(replies);
}

}  // namespace shoal::lanes
