#pragma once
// Decodes the states and events that a host has stored.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "shoal/codec.hpp"
#include "shoal/detail/preserved_fields.hpp"

namespace shoal::detail {

// Decodes an event, or an older state for `migrate`. Unknown fields are errors here, because the decoded
// value is never saved again, so the next checkpoint would silently lose those fields.
template <class T>
T decode_stored(const Codec& codec, std::string_view bytes) {
  T value{};
  if constexpr (std::is_same_v<T, Raw>) {
    value.data = bytes;
  } else {
    codec.decode(bytes, ValueSlot::of(value), {.input = Input::stored});
  }
  return value;
}

[[gnu::noinline]] inline void decode_state(const Codec& codec, std::string_view bytes, ValueSlot state,
                                           std::unique_ptr<PreservedFields>& preserved) {
  preserved.reset();
  PreservedFields unknown;
  codec.decode(bytes, state, {.input = Input::stored, .preserved = &unknown});
  if (!unknown.empty()) preserved = std::make_unique<PreservedFields>(std::move(unknown));
}

[[noreturn, gnu::cold, gnu::noinline]] inline void refuse_unknown(const char* what, std::uint32_t number) {
  throw DecodeError(what + std::to_string(number) + " is unknown to this module");
}

}  // namespace shoal::detail
