#pragma once
// The Python class `shoal._bridge.Turn`, which implements `shoal._turn.Turn` with a shoal_turn.

#include <pthread.h>

#include "interpreter.hpp"
#include "shoal/abi/entity.h"

namespace shoal::python {

struct TurnObject {
  PyObject base;
  const shoal_turn* turn;  // null once the turn has ended
  pthread_t thread;        // the one that runs the turn
  pthread_t loop_thread;   // the only other one that may use it; the GIL keeps their calls apart
};

// Requires: the GIL.
Object make_turn_class();

}  // namespace shoal::python
