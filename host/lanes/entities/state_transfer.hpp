#pragma once
// State transfer: moves an entity's state from one generation to the other, serialized in the lower of their
// two state versions.
//
// These functions call only the module, so they run on any thread that may touch the slots. Their error
// messages are shown to users. `turn` is for constructors: it has begun, and is prepared for the entity.

#include <cstdint>
#include <string>
#include <vector>

#include "host/lanes/turns/turn.hpp"
#include "journal/lane_store.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// The memory of an object, and the generation that the object belongs to.
struct TypedSlot {
  const modules::EntityType* type = nullptr;
  void* slot = nullptr;
};

// What a switch does if the state can't be transferred.
enum class WithoutState : std::uint8_t { fail, start_empty };

// Constructs an object in `to` with the state of the one in `from`, and then destroys that one. On an error,
// `from` is unchanged and `to` is raw memory. `buffer` is scratch space.
Result<void> transfer_object(Turn& turn, const TypedSlot& from, const TypedSlot& to,
                             WithoutState without_state, std::vector<std::uint8_t>& buffer);

// Loads the state into a temporary object.
Result<void> try_load(Turn& turn, const modules::EntityType& type, const journal::ReadState& state);

// Loads the state into a temporary object, and returns that object's description as one JSON value.
Result<std::string> describe_state(Turn& turn, const modules::EntityType& type,
                                   const journal::ReadState& state);

// Uses `from` to convert the state into a form that `to` can load. Requires: `from` can load it.
Result<journal::ReadState> convert_state(Turn& turn, const modules::EntityType& from,
                                         const modules::EntityType& to, const journal::ReadState& state);

// Explains to users why a state of that version could not be loaded.
std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version);

}  // namespace shoal::lanes
