#include "host/engine/entities/replacement/state_transfer.hpp"

#include <fmt/core.h>
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <new>
#include <utility>

#include "host/engine/entities/blocking/blocking_turn.hpp"
#include "host/modules/logged_error.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

Error failure_of(const modules::EntityType& type, std::string_view what) {
  return error(ErrorCode::failed, "module {} {}: {}", type.module_id, type.build, what);
}

Result<void> construct_object(Turn& turn, const TypedSlot& in) {
  turn.entity().type = in.type;
  turn.enter(SHOAL_PHASE_CONSTRUCT);
  turn.roll_back();
  if (in.type->behaviour.construct(in.slot, turn.abi()) == SHOAL_STATUS_OK) return success();
  turn.roll_back();
  return failure_of(*in.type, fmt::format("its constructor failed: {}", turn.error()));
}

// Returns the state version of `bytes`.
Result<std::uint32_t> save_for(const TypedSlot& from, const modules::EntityType& reader,
                               std::vector<std::uint8_t>& bytes) {
  for (const modules::EntityType* type : {from.type, &reader}) {
    if (!type->behaviour.keeps_state())
      return failure_of(*type, "the type does not save its state: list its fields in SHOAL_FIELDS");
  }
  const modules::Behaviour& writer = from.type->behaviour;
  const std::uint32_t version = std::min(writer.state_version(), reader.behaviour.state_version());
  if (version < writer.state_version_min()) {
    return failure_of(*from.type,
                      fmt::format("it can't write state version {}: give the state a `revert`", version));
  }
  bytes.clear();
  if (writer.save_as(from.slot, version, bytes) == SHOAL_STATUS_OK) return version;
  return failure_of(*from.type, modules::with_logged_error(
                                    fmt::format("its state could not be written as version {}", version)));
}

Result<void> copy_object(Turn& turn, const TypedSlot& from, const TypedSlot& to,
                         std::vector<std::uint8_t>& buffer, Verify verify) {
  SHOAL_TRY(version, save_for(from, *to.type, buffer));
  SHOAL_TRYV(load_object(turn, to, version, {buffer.data(), buffer.size()}));
  if (verify == Verify::nothing) return success();
  Result<std::uint32_t> saved = save_for(to, *to.type, buffer);
  if (saved) return success();
  to.type->behaviour.destroy(to.slot);
  turn.roll_back();
  return std::move(saved).error();
}

}  // namespace

Result<void> load_object(Turn& turn, const TypedSlot& in, std::uint32_t version, shoal_bytes state) {
  SHOAL_TRYV(construct_object(turn, in));
  if (in.type->behaviour.load(in.slot, version, state) == SHOAL_STATUS_OK) return success();
  Error why = failure_of(*in.type, why_not_loaded(*in.type, version));
  in.type->behaviour.destroy(in.slot);
  turn.roll_back();
  return why;
}

TemporaryObject::TemporaryObject(const modules::EntityType& type)
    : in_{&type,
          ::operator new(type.behaviour.slot_bytes(), std::align_val_t{type.behaviour.slot_alignment()})} {}

TemporaryObject::~TemporaryObject() {
  if (is_made_) in_.type->behaviour.destroy(in_.slot);
  ::operator delete(in_.slot, std::align_val_t{in_.type->behaviour.slot_alignment()});
}

Result<void> TemporaryObject::construct(Turn& turn) {
  SHOAL_TRYV(construct_object(turn, in_));
  is_made_ = true;
  return success();
}

Result<void> TemporaryObject::load(Turn& turn, const journal::ReadState& state) {
  SHOAL_TRYV(load_object(turn, in_, state.version, to_bytes(std::string_view(state.bytes))));
  is_made_ = true;
  return success();
}

Result<void> transfer_object(Turn& turn, const TypedSlot& from, const TypedSlot& to,
                             WithoutState without_state, std::vector<std::uint8_t>& buffer, Verify verify) {
  Result<void> made = copy_object(turn, from, to, buffer, verify);
  if (!made && without_state == WithoutState::start_empty) made = construct_object(turn, to);
  if (made) from.type->behaviour.destroy(from.slot);
  return made;
}

Result<void> try_load(Turn& turn, const modules::EntityType& type, const journal::ReadState& state) {
  return TemporaryObject(type).load(turn, state);
}

Result<std::string> describe_state(Turn& turn, const modules::EntityType& type,
                                   const journal::ReadState& state) {
  TemporaryObject object(type);
  SHOAL_TRYV(object.load(turn, state));
  return describe_slot(type, object.slot().slot);
}

Result<journal::ReadState> convert_state(Turn& turn, const modules::EntityType& from,
                                         const modules::EntityType& to, const journal::ReadState& state) {
  TemporaryObject object(from);
  SHOAL_TRYV(object.load(turn, state));
  std::vector<std::uint8_t> bytes;
  SHOAL_TRY(version, save_for(object.slot(), to, bytes));
  journal::ReadState converted{state.entity, state.revision, version,
                               std::string(bytes.begin(), bytes.end())};
  SHOAL_TRYV(try_load(turn, to, converted));
  return converted;
}

std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version) {
  const std::uint32_t newest = type.behaviour.state_version();
  if (version <= newest) return modules::with_logged_error("its state could not be read");
  return fmt::format("its state has version {}, but module {} {} reads only up to version {}", version,
                     type.module_id, type.module_version, newest);
}

}  // namespace shoal::engine
