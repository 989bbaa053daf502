#pragma once
// This function reads a followed entity on its home, and registers for the entity's next change. [any-thread]

#include <cstdint>
#include <functional>
#include <string>

#include "host/services/host_parts.hpp"

namespace shoal::control {

// Passes the entity's committed state to `done` as the module has described it, or an empty string if the
// entity does not exist. `notify` is called on the lane, at most once, if the state may have changed since.
// It replaces that of an earlier call with the same `member`.
// Errors: not_found for an unknown type, invalid_argument for an invalid id, and refused if the state cannot
// be described. All others are temporary.
void read_followed_state(const HostParts& host, const management::EntityPath& entity, std::uint64_t member,
                         std::function<void()> notify, const management::Callback<std::string>& done);

}  // namespace shoal::control
