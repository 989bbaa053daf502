#pragma once
// These functions encode and decode membership messages in version 1 of the format that cluster/WIRE.md
// specifies.
//
// The input is untrusted, so `decode` rejects values that no member would send.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/membership/message.hpp"
#include "shoal/base/result.hpp"

namespace shoal::cluster {

inline constexpr std::uint8_t wire_version = 1;
inline constexpr std::size_t wire_message_bytes_max = 256 * 1024;
inline constexpr std::size_t wire_metrics_bytes = 2 + 8 + 4 + 2 + 2 + 4 + 4 + 8;

// Returns the encoded size.
std::size_t wire_bytes(const Record& record);
std::size_t wire_bytes(const Message& message);

// Appends to `bytes`. Requires: all texts and lists are within the bounds of `wire_fields.hpp`.
void encode(const Message& message, std::string& bytes);

// Fails with invalid_argument for an unknown version, truncated input or an invalid field.
// The error names the field.
Result<Message> decode(std::string_view bytes);

}  // namespace shoal::cluster
