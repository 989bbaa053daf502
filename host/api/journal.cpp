#include "host/api/journal.hpp"

namespace shoal::management {

void describe(Fields& fields, JournalPause& pause) {
  fields.name("JournalPause", "A pause of all turns, which ends by itself.");
  fields.add("duration_ms", pause.duration_ms, "How long the pause lasts from now on. 0 ends it.")
      .range(0, turn_pause_ms_max);
}

void describe(Fields& fields, JournalPaused& paused) {
  fields.name("JournalPaused", "The outcome of a request to pause. Lanes stop after their current turns.");
  add_unanswered(fields, paused.unanswered);
}

}  // namespace shoal::management
