#pragma once
// `event_time_tables` formats watermarks and disorder for `shoal status`, `shoal top` and `shoal why`.

#include <string>

#include "host/api/event_time.hpp"

namespace shoal::command {

// Each table follows an empty line. The result is empty if nothing is timed.
std::string event_time_tables(const management::EventTimeStatus& status);

}  // namespace shoal::command
