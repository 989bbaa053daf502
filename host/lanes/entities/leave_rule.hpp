#pragma once
// LeaveRule: decides what happens to an entity that is about to stop or passivate. It is pure, because both
// lanes and pool threads use it.

#include <cstdint>

#include "shoal/abi/entity.h"

namespace shoal::lanes {

enum class Leaving : std::uint8_t {
  later,         // its stop message is already queued, and runs first
  stop_message,  // it gets its stop message now
  ends,          // it ends with its last turn
};

struct LeaveRule {
  bool has_stop_message = false;  // its type has one
  bool is_stopping = false;       // it is passivating with a stop message
  bool stop_message_due = false;  // it has not received that message yet

  Leaving of(shoal_stop_reason reason) const {
    if (is_stopping) return stop_message_due ? Leaving::later : Leaving::ends;
    return has_stop_message && reason == SHOAL_STOP_REASON_PASSIVATED ? Leaving::stop_message : Leaving::ends;
  }
  // The reason that is passed to its last turn.
  shoal_stop_reason reason_of_end(shoal_stop_reason reason) const {
    return is_stopping ? shoal_stop_reason{SHOAL_STOP_REASON_PASSIVATED} : reason;
  }
};

}  // namespace shoal::lanes
