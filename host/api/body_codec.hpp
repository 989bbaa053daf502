#pragma once
// These functions convert message bodies between the JSON of the HTTP API and the codec (bytes, JSON or
// MessagePack) that an entity's message uses. Nesting is limited to 32 levels, and the output is at most a
// small multiple of the input. Any thread may call the functions.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

// the limit for a request, and for the resulting message
inline constexpr std::size_t body_bytes_max = 1024 * 1024;

// How MessagePack holds a number that has too many digits for a 64-bit integer or a double.
enum class LongNumbers : std::uint8_t {
  rounded,
  exact  // as its text, for a message with SHOAL_MESSAGE_TYPE_EXACT_NUMBERS
};

// Converts a request's JSON text to the codec of its message. Empty text yields an empty object, or no bytes
// for the codec `bytes`. For the codec `bytes`, the JSON must be either a string or {"base64": "..."}.
// Returns invalid_argument if the text is not one JSON value, is nested too deeply, does not match the codec,
// or yields a message that is too large.
Result<std::string> transcode(std::string_view json, shoal_codec to,
                              LongNumbers numbers = LongNumbers::rounded);

// Converts a reply's body to JSON text. JSON is unchanged. In MessagePack, binary data and a string that is
// not UTF-8 become {"base64": "..."}, an extension that is not a number becomes {"base64": "...", "type": N},
// an integer key becomes a string, and a non-finite number becomes null. A body with the codec `bytes`
// becomes a JSON string if it is UTF-8 without control characters, and otherwise {"base64": "..."}. An empty
// JSON or MessagePack body becomes null. Returns ErrorCode::failed if the body is invalid for its codec.
Result<std::string> to_json(std::string_view body, shoal_codec from);
// Whether `to_json` makes a string of a body with the codec `bytes`.
bool is_shown_as_string(std::string_view bytes);

}  // namespace shoal::management
