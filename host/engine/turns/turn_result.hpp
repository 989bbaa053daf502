#pragma once
// TurnResult is the outcome of a turn. A turn is one run of an entity's code, such as the handling of one
// message.

#include <string_view>

#include "host/engine/counters/dead_letter.hpp"

namespace shoal::engine {

// The error for a message that is not handled because its shard is closing.
inline constexpr std::string_view why_closing = "the entity's shard is closing on this host: try again";

// Each field deliberately takes four bytes. With two single bytes, GCC stores one byte and loads both, and
// that load stalls until all of the turn's stores have completed.
struct TurnResult {
  DeadLetterReason reason = DeadLetterReason::none;
  alignas(4) bool retained = false;  // the message was stashed or queued, and runs later
};

}  // namespace shoal::engine
