#pragma once
// Publisher implements `types.NAME.publish`, the read side of a durable type: it emits a turn's events, or
// the entity's new state, to a sink. These are ordinary emits of the turn, so they are committed to the log
// with the change that they describe, and have the delivery guarantee of the type's other outputs.
//
// It is owned by the shard's journal, and used only on the shard's lane.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/shard_log/recorder.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

inline constexpr cluster::Version published_states_version = 4;  // adds the annotation `published`

// Each function returns OK, or the status of the failed emit, with the reason set as the turn's error. The
// record's key is the id of the turn's entity.
class Publisher {
 public:
  explicit Publisher(std::string sink) : sink_(std::move(sink)) {}

  // Emits the events that the turn has persisted. `state` is the entity's bookkeeping before the turn.
  shoal_status publish_events(Turn& turn, const DurableState& state) const;
  // Emits the state of the object at `slot` if it differs from the saved one. Among events, it is the event
  // `$state`.
  enum class Stream : std::uint8_t { states, events };
  shoal_status publish_state(Turn& turn, const void* slot, const DurableState& state, Stream stream);
  // Like `publish_state`, for a state that has not changed.
  shoal_status publish_existing(Turn& turn, const void* slot, const DurableState& state, Stream stream);
  // Emits a tombstone, so that a compacted topic forgets the entity, too.
  shoal_status publish_erasure(Turn& turn) const;

 private:
  shoal_status emit_state(Turn& turn, Stream stream, std::uint64_t revision,
                          const shoal_header* mark = nullptr) const;
  shoal_status emit(Turn& turn, shoal_bytes value, shoal_codec codec,
                    std::span<const shoal_header> headers) const;

  std::string sink_;
  std::vector<std::uint8_t> state_;  // a reused buffer
};

}  // namespace shoal::engine
