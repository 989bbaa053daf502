#pragma once
// The ABI function `parse`, which reads a state that an operator has written.

#include <memory>

#include "shoal/detail/boundary.hpp"
#include "shoal/detail/json_input.hpp"
#include "shoal/detail/preserved_fields.hpp"

namespace shoal::detail {

// The operator cannot see the fields that a newer module wrote, so they are carried over.
template <class Slot>
[[gnu::cold]] shoal_status parse_state(void*, void* slot, const void* former, shoal_bytes json,
                                       const shoal_writer* error) noexcept {
  const auto parse = [&] {
    Slot& target = *static_cast<Slot*>(slot);
    const auto* source = static_cast<const Slot*>(former);
    read_validated(to_view(json), target.behaviour, source == nullptr ? nullptr : &source->behaviour);
    if (source == nullptr || source->preserved == nullptr) return;
    target.preserved = std::make_unique<PreservedFields>(*source->preserved);
    discard_orphans(source->behaviour, *target.preserved);
  };
  return guarded(error, parse, SHOAL_STATUS_UNDECODABLE);
}

}  // namespace shoal::detail
