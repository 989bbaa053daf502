#pragma once
// Wire: the encoding of membership messages, version 1, as specified in cluster/WIRE.md.
//
// Pure. The encoding is canonical: a decoded message encodes to the same bytes. The input is untrusted, so
// `decode` checks every length before it allocates, and rejects values that no member would send.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/membership/message.hpp"
#include "shoal/base/result.hpp"

namespace shoal::cluster {

inline constexpr std::uint8_t wire_version = 1;
inline constexpr std::size_t wire_message_bytes_max = 256 * 1024;
inline constexpr std::size_t wire_metrics_bytes = 8 + 4 + 2 + 2 + 4 + 4 + 8;

// Returns the encoded size.
std::size_t wire_bytes(const Record& record);
std::size_t wire_bytes(const Message& message);

// Appends to `bytes`. Requires: all texts and lists are within the bounds of `wire_fields.hpp`.
void encode(const Message& message, std::string& bytes);

// invalid_argument: an unknown version, truncated input, trailing bytes or an invalid field. The message
// names the field.
Result<Message> decode(std::string_view bytes);

}  // namespace shoal::cluster
