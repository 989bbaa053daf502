#pragma once
// turn_text formats a turn for `shoal entity watch`.

#include <string>

#include "host/api/turns.hpp"

namespace shoal::command {

// Returns a line for the turn, and an indented line for each change and effect. Control characters, which a
// terminal would interpret, are escaped.
std::string turn_text(const management::EntityTurn& turn);

}  // namespace shoal::command
