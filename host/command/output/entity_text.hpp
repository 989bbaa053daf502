#pragma once
// These functions format entities and dead letters as human-readable text.

#include <string>

#include "host/api/dead_letters.hpp"
#include "host/api/entities.hpp"
#include "host/command/output/watch.hpp"

namespace shoal::command {

Frame state_frame(const management::EntityState& entity);
Frame rows_frame(const management::RowsPage& page);
Frame parked_frame(const management::ParkedList& list);

// Example: 2013-11-09T12:26:40Z ask aircraft/N1 summary, 12 bytes: parked: out of fuel, from aircraft/N2
std::string dead_letter_text(const management::DeadLetter& letter);

// Names the members that did not reply, with the reasons. The result is empty if all members replied.
std::string unanswered_text(const management::Unanswered& unanswered);

}  // namespace shoal::command
