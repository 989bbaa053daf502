#pragma once
// Compares a payload with the type that `.reminder<Payload>(id)` or `.timer<Payload>(id)` has declared. Hosts
// rely on the declaration to protect stored reminders and timers, so a mismatch fails the turn.

#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>

#include "shoal/detail/type_info.hpp"

namespace shoal::detail {

// `tag` is null if there is no payload.
inline void check_reminder(std::span<const ReminderEntry> declared, std::uint32_t id, const void* tag,
                           Wakeup kind = Wakeup::reminder) {
  const void* expected = nullptr;
  for (const ReminderEntry& entry : declared) {
    if (entry.kind == kind && entry.id == id) expected = entry.tag;
  }
  if (tag == expected) return;
  const std::string name = kind == Wakeup::timer ? "timer" : "reminder";
  const std::string declaration = "." + name + "<Payload>(" + std::to_string(id) + ")";
  throw std::logic_error("the " + name + "'s payload is not " +
                         (expected == nullptr ? "declared: add " + declaration + " to the entity type"
                                              : "of the type that " + declaration + " declares"));
}

}  // namespace shoal::detail
