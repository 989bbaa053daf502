#pragma once
// EntityChanges holds the changes that a turn (one run of an entity's handler) requests for its own entity:
// timers, receive timeout, ordered asks, stash, stop and erasure. The changes are buffered until the turn has
// succeeded. The strings' memory is reused.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::engine {

struct TimerChange {
  std::string name;
  bool cancels = false;
  std::chrono::milliseconds delay{0};
  std::chrono::milliseconds interval{0};
  std::uint32_t continuation_id = 0;
  std::string payload;
  std::optional<std::int64_t> stored_due_ms{};  // in Unix time, if the turn has also stored the timer
};

// A reply to an earlier, deduplicated request, which the entity sends by using that request's reply token.
struct DeferredReply {
  std::string token;
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body;
};

struct EntityChanges {
  std::vector<TimerChange> timers;  // in the order of the requests
  std::vector<DeferredReply> replies;
  std::optional<std::chrono::milliseconds> receive_timeout;
  std::uint32_t ordered_asks = 0;  // how many of the turn's asks have a parallelism
  bool stash = false;
  bool unstash = false;
  bool erase = false;  // takes precedence over `stop_reason`
  shoal_stop_reason stop_reason = 0;

  void clear() {
    timers.clear();
    replies.clear();
    receive_timeout.reset();
    ordered_asks = 0;
    stash = false;
    unstash = false;
    erase = false;
    stop_reason = 0;
  }
};

}  // namespace shoal::engine
