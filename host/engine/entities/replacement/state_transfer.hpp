#pragma once
// These functions move an entity's state between two generations (loaded versions of a module). The state is
// serialized in the lower of the two generations' state format versions.
//
// The functions call only the module, so they may run on any thread that is allowed to touch the entity's
// memory. Their error messages are shown to users. `turn` is the context object through which the entity's
// constructor calls the host. The caller must have called `Turn::begin` with the entity's id. For an entity
// in memory, it must also have passed the entity's reference and limits with `ShardContext::prepare`.

#include <cstdint>
#include <string>
#include <vector>

#include "host/engine/turns/turn.hpp"
#include "journal/lane_store.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

// The memory of an object, and the generation that the object belongs to.
struct TypedSlot {
  const modules::EntityType* type = nullptr;
  void* slot = nullptr;
};

// What happens to the entity if its state cannot be transferred.
enum class WithoutState : std::uint8_t { fail, start_empty };
// What the new object must be able to do, besides loading the state.
enum class Verify : std::uint8_t { nothing, save };

// Runs the constructor as a part of `turn`.
inline shoal_status run_constructor(Turn& turn, const TypedSlot& in) {
  const shoal_phase phase = turn.abi()->phase;
  turn.enter(SHOAL_PHASE_CONSTRUCT);
  const shoal_status status = in.type->behaviour.construct(in.slot, turn.abi());
  turn.enter(phase);
  return status;
}

// Constructs an object with this state. After an error the slot is raw memory.
Result<void> load_object(Turn& turn, const TypedSlot& in, std::uint32_t version, shoal_bytes state);

// An object that belongs to no entity. It exists once `construct` or `load` has succeeded.
class TemporaryObject {
 public:
  explicit TemporaryObject(const modules::EntityType& type);
  ~TemporaryObject();
  TemporaryObject(const TemporaryObject&) = delete;
  TemporaryObject& operator=(const TemporaryObject&) = delete;

  Result<void> construct(Turn& turn);
  Result<void> load(Turn& turn, const journal::ReadState& state);
  const TypedSlot& slot() const { return in_; }

 private:
  TypedSlot in_;
  bool is_made_ = false;
};

// Constructs an object in `to` with the state of the object in `from`, and then destroys the object in
// `from`. On an error, `from` is unchanged and `to` is raw memory. `buffer` is scratch space.
Result<void> transfer_object(Turn& turn, const TypedSlot& from, const TypedSlot& to,
                             WithoutState without_state, std::vector<std::uint8_t>& buffer,
                             Verify verify = Verify::nothing);

// Tests whether `type` can load the state, by loading it into a temporary object.
Result<void> try_load(Turn& turn, const modules::EntityType& type, const journal::ReadState& state);

// Loads the state into a temporary object, and returns that object's description as one JSON value.
Result<std::string> describe_state(Turn& turn, const modules::EntityType& type,
                                   const journal::ReadState& state);

// Uses `from` to convert the state into a form that `to` can load. Requires: `from` can load the state.
Result<journal::ReadState> convert_state(Turn& turn, const modules::EntityType& from,
                                         const modules::EntityType& to, const journal::ReadState& state);

// Explains to users why a state of that version could not be loaded.
std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version);

}  // namespace shoal::engine
