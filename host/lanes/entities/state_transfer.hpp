#pragma once
// State transfer: how the state of an entity gets from one generation to the other, as bytes in the lower of
// their two state versions.
//
// These functions call the module and nothing else, so they run on whichever thread may touch the slots. The
// message of an error is the reason for people. `turn` is for constructors: it has begun, and is prepared for
// the entity.

#include <cstdint>
#include <string>
#include <vector>

#include "host/lanes/turns/turn.hpp"
#include "journal/lane_store.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// The memory of an object, and the generation whose object it is or will be.
struct TypedSlot {
  const modules::EntityType* type = nullptr;
  void* slot = nullptr;
};

// What a switch does where the state can't be transferred.
enum class WithoutState : std::uint8_t { fail, start_empty };

// Makes an object in `to` with the state of the one in `from`, and then destroys that one. After an error
// `from` is as it was, and `to` is raw memory. `buffer` is scratch space.
Result<void> transfer_object(Turn& turn, const TypedSlot& from, const TypedSlot& to,
                             WithoutState without_state, std::vector<std::uint8_t>& buffer);

// Loads the state into a temporary object.
Result<void> try_load(Turn& turn, const modules::EntityType& type, const journal::ReadState& state);

// The state in a form that `to` has loaded, as `from` writes it. Requires: `from` loads it.
Result<journal::ReadState> convert_state(Turn& turn, const modules::EntityType& from,
                                         const modules::EntityType& to, const journal::ReadState& state);

// Says for people why a state of that version could not be loaded.
std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version);

}  // namespace shoal::lanes
