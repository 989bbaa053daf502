#pragma once
// LeaveRule decides what happens to an entity that is about to stop or passivate. It has no side effects,
// because both the lanes and the pool threads of blocking types use it.

#include <cstdint>

#include "shoal/abi/entity.h"

namespace shoal::engine {

enum class Leaving : std::uint8_t {
  later,         // the entity's stop message is already queued, and runs first
  stop_message,  // the entity gets its stop message now
  ends,          // the entity ends with a call of `on_stop`
};

struct LeaveRule {
  bool has_stop_message = false;  // the entity's type has a stop message
  bool is_stopping = false;       // the entity is being passivated with a stop message
  bool stop_message_due = false;  // the entity has not received that message yet

  Leaving of(shoal_stop_reason reason) const {
    if (is_stopping) return stop_message_due ? Leaving::later : Leaving::ends;
    return has_stop_message && reason == SHOAL_STOP_REASON_PASSIVATED ? Leaving::stop_message : Leaving::ends;
  }
  // Returns the reason that is passed to the entity's `on_stop`.
  shoal_stop_reason reason_of_end(shoal_stop_reason reason) const {
    return is_stopping ? shoal_stop_reason{SHOAL_STOP_REASON_PASSIVATED} : reason;
  }
};

}  // namespace shoal::engine
