#pragma once
// These functions have the module validate an operator's edit, and decide whether it may be applied (see
// README.md). They call only the module, so they may run on any thread that may touch the entity's object. An
// error becomes the edit's outcome through `management::failed_edit`.

#include <string>

#include "host/api/edits.hpp"
#include "host/engine/entities/replacement/state_transfer.hpp"

namespace shoal::engine {

// An edit that is valid, but not yet applied.
struct EditDraft {
  management::EditOutcome outcome;
  bool applies = false;        // it changes something, and is not a dry run
  std::string before{};        // the old value as JSON; empty if it is missing or unreadable
  std::string after{};         // likewise the new value
  journal::ReadState state{};  // the new state, without a revision
};

// An entity's state before an edit. If neither member is set, the entity does not exist.
struct FormerState {
  const void* object = nullptr;
  std::string unreadable{};  // identifies a state that cannot be read
};

// Makes `result` an object with the new state. `turn` is for constructors, and keeps none of their effects.
Result<EditDraft> draft_state(Turn& turn, const FormerState& former, const management::Edit& edit,
                              const management::EditOptions& options, TemporaryObject& result);

// Changes the row as a part of `turn`, which the caller then records or rolls back.
Result<EditDraft> draft_row(Turn& turn, const management::Edit& edit, const management::EditOptions& options);

}  // namespace shoal::engine
