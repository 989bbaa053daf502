#pragma once
// An etag identifies a state, so that an operator can change an entity only if nobody else has. [any-thread]

#include <fmt/core.h>

#include <string>
#include <string_view>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

// `description` is the output of the module's `describe`. Unlike the stored bytes, it does not change when an
// entity with an old state version is activated. The result has 16 hexadecimal digits.
inline std::string etag_of(std::string_view description) {
  return fmt::format("{:016x}", hash_of(description));
}

}  // namespace shoal::engine
