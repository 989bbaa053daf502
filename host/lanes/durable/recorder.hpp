#pragma once
// Recorder: turns a durable entity's changes into log records. There is one implementation per durability:
// EventRecorder and StateRecorder.
//
// Owned by the shard's journal and used only on its lane.

#include <cstdint>
#include <optional>
#include <string_view>

#include "host/lanes/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

// The bookkeeping that a durable entity has next to its slot.
struct DurableState {
  std::uint64_t revision = 0;    // the last one that was recorded
  std::uint64_t saved_hash = 0;  // durability `state`: the state_hash of that revision
  std::uint64_t staged = 0;      // durability `state`: 1 + its index among all states ever staged
  bool is_remembered = false;    // the entity is known to be remembered
};

class Recorder {
 public:
  struct Outcome {
    shoal_status status = SHOAL_STATUS_OK;
    bool names_entity = false;  // the appended or staged record contains the entity's id
  };

  virtual ~Recorder() = default;

  // Appends or stages a successful turn; `slot` holds an object of the turn's type. On an error nothing is
  // recorded, and the turn's error has the reason.
  virtual Outcome record(Turn& turn, std::string_view id, const void* slot, DurableState& state) = 0;
  // Appends one record with everything that is staged, even if that is nothing.
  virtual void append_staged() = 0;
  // Returns the entity's last staged state, if any. The view is valid until the next turn.
  virtual std::optional<journal::StoredState> staged_state(const DurableState& state) const = 0;
  virtual void drop_staged_states() = 0;
};

}  // namespace shoal::lanes
