#pragma once
// A Recorder converts the changes that a durable entity makes in a turn (the handling of one message) into
// log records. EventRecorder appends a turn's events at once. StateRecorder stages the entity's new state: it
// buffers the state in memory, so that many turns share one log record.
//
// A recorder is owned by the shard's journal and used only on the shard's lane.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// The journal's bookkeeping for one durable entity. It is stored next to the entity's slot, which is the
// memory that holds the entity's object.
struct DurableState {
  std::uint64_t revision = 0;  // the last recorded revision
  // StateRecorder only: the `state_hash` of the state that need not be saved, or 0 if there is none. That is
  // the state of `revision` or, before the first revision, the one that the constructor has made.
  std::uint64_t saved_hash = 0;
  // StateRecorder only: the 1-based serial number of the entity's last staged state
  std::uint64_t staged = 0;
  // True if the entity is already registered for automatic restart (Akka's "remember entities").
  bool is_remembered = false;
  bool is_uncounted = false;  // the entity is new, and its shard's StoredStates has never had its state
  std::uint8_t warm_up = 0;   // see base::Growth
  // the size of the last state that was loaded, copied, or recorded by StateRecorder
  std::uint32_t state_bytes = 0;

  // StateRecorder only: whether a state with this `state_hash` has to be saved
  bool differs_from(std::uint64_t hash) const { return hash != saved_hash; }
};

class Recorder {
 public:
  struct Outcome {
    shoal_status status = SHOAL_STATUS_OK;
    bool names_entity = false;  // the appended or staged log record contains the entity's id
  };

  virtual ~Recorder() = default;

  // Appends or stages the changes of a successful turn. `slot` points to the entity's object. On failure,
  // nothing is recorded and the reason is set as the turn's error.
  virtual Outcome record(Turn& turn, std::string_view id, const void* slot, DurableState& state) = 0;
  // Notes the state of a new entity, so that `record` does not take it for a change.
  virtual void note_initial_state(const Turn&, const void* /*slot*/, DurableState&) {}
  // Appends one log record with all staged states and effects, even if nothing is staged.
  virtual void append_staged() = 0;
  // Offers an entity's state that is in the log, which `staged_state` may then return.
  virtual void keep_state(const journal::StoredState&) {}
  // Returns the entity's last recorded state, if the recorder still has it. The result points into a buffer
  // that is valid until the next turn.
  virtual std::optional<journal::StoredState> staged_state(const DurableState& state) const = 0;
  // Drops the states that are staged for an entity that has been erased.
  virtual void drop_states_of(std::string_view id) = 0;
  virtual void drop_staged_states() = 0;
};

// The error of a turn that is too large. `effects` names what is recorded.
inline std::string why_too_large(const Turn& turn, std::string_view effects) {
  const bool keeps_record = turn.changes().ordered_asks > 0 && turn.abi()->record != nullptr;
  return "the turn's " + std::string(effects) + " exceed " + std::string(TurnLimit::description) +
         (keeps_record ? "; each ordered ask includes a copy of the turn's Kafka record" : "");
}

}  // namespace shoal::engine
