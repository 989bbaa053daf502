#pragma once
// Compares a reminder's payload with the type that `.reminder<Payload>(id)` has declared. Hosts rely on the
// declaration to protect stored reminders, so a mismatch fails the turn.

#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>

#include "shoal/detail/type_info.hpp"

namespace shoal::detail {

// `tag` is null if there is no payload.
inline void check_reminder(std::span<const ReminderEntry> declared, std::uint32_t id, const void* tag) {
  const void* expected = nullptr;
  for (const ReminderEntry& entry : declared) {
    if (entry.id == id) expected = entry.tag;
  }
  if (tag == expected) return;
  const std::string declaration = ".reminder<Payload>(" + std::to_string(id) + ")";
  throw std::logic_error(expected == nullptr
                             ? "the reminder's payload is not declared: add " + declaration +
                                   " to the entity type"
                             : "the reminder's payload is not of the type that " + declaration + " declares");
}

}  // namespace shoal::detail
