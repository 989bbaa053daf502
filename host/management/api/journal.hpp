#pragma once
// This file declares the HTTP endpoint with which `shoal journal export` pauses the hosts.

#include <cstdint>

#include "host/management/api/endpoint.hpp"

namespace shoal::management {

inline constexpr std::uint32_t turn_pause_ms_max = 5'000;

struct JournalPause {
  std::uint32_t duration_ms = 0;
};

inline void describe(Fields& fields, JournalPause& pause) {
  fields.name("JournalPause", "A pause of all turns, which ends by itself.");
  fields.add("duration_ms", pause.duration_ms, "How long the pause lasts from now on. 0 ends it.")
      .range(0, turn_pause_ms_max);
}

struct JournalPaused {
  Unanswered unanswered{};
};

inline void describe(Fields& fields, JournalPaused& paused) {
  fields.name("JournalPaused", "The outcome of a request to pause. Lanes stop after their current turns.");
  add_unanswered(fields, paused.unanswered);
}

namespace endpoints {

inline constexpr Endpoint<JournalPause, JournalPaused> pause_journal{{
    .method = Method::post,
    .path = "/v1/journal/pause",
    .id = "pauseJournal",
    .summary = "Pause all turns on all hosts for a moment, so that an export finds a consistent cut",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::all_members,
    .errors = {504},
}};

}  // namespace endpoints
}  // namespace shoal::management
