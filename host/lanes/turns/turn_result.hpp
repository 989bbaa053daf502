#pragma once
// TurnResult: how a turn went.

#include <string_view>

#include "host/lanes/telemetry/dead_letter.hpp"

namespace shoal::lanes {

// The error of a message that gets no turn because its shard closes.
inline constexpr std::string_view why_closing = "the entity's shard is closing on this host: try again";

// Each field has four bytes. Of two single bytes GCC stores one and loads both, and that load waits for all
// stores of the turn.
struct TurnResult {
  DeadLetterReason reason = DeadLetterReason::none;
  alignas(4) bool retained = false;  // the message has not run, or not to its end, and comes back later
};

}  // namespace shoal::lanes
