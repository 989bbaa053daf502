#pragma once
// LaneStep tells other threads how far a lane has got with its shutdown.

#include <cstdint>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::engine {

// The phases of a lane. `runs` is normal operation. The others are the steps of a shutdown, in order, and
// each of them may take a while.
enum class LaneStep : std::uint8_t {
  runs,
  commits,
  last_turns,
  other_lanes,
  local_turns,
  outputs,
  handles,
  ended
};

// Describes what a lane that is shutting down waits for in that step.
inline std::string_view text_of(LaneStep step) {
  switch (step) {
    case LaneStep::runs:
      return "in-flight records and messages to finish and be acknowledged";
    case LaneStep::commits:
      return "its final offset commits";
    case LaneStep::last_turns:
      return "the last turns of its entities";
    case LaneStep::other_lanes:
      return "the last turns on the other lanes";
    case LaneStep::local_turns:
      return "the last turns of its entities of local types";
    case LaneStep::outputs:
      return "its shards' logs to close and their outputs to be sent";
    case LaneStep::handles:
      return "its Kafka consumers to close";
    case LaneStep::ended:
      break;
  }
  return "nothing";
}

// The error for a request that a lane gets after it has drained.
inline Error shutting_down() { return error(ErrorCode::unavailable, "the host is shutting down"); }

}  // namespace shoal::engine
