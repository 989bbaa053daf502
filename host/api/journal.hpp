#pragma once
// This file declares the HTTP endpoint with which `shoal journal export` pauses the hosts.

#include <cstdint>

#include "host/api/endpoint.hpp"

namespace shoal::management {

inline constexpr std::uint32_t turn_pause_ms_max = 5'000;

struct JournalPause {
  std::uint32_t duration_ms = 0;
};

void describe(Fields& fields, JournalPause& pause);

struct JournalPaused {
  Unanswered unanswered{};
};

void describe(Fields& fields, JournalPaused& paused);

namespace endpoints {

inline constexpr Endpoint<JournalPause, JournalPaused> pause_journal{{
    .method = Method::post,
    .path = "/v1/journal/pause",
    .id = "pauseJournal",
    .summary = "Pause all turns on all hosts for a moment, so that an export finds a consistent cut",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .errors = {504},
}};

}  // namespace endpoints
}  // namespace shoal::management
