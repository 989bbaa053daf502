#pragma once
// These functions encode and decode sharding messages, both between hosts and in the coordinator's log.
// ../WIRE.md specifies the format.

#include <cstddef>
#include <string>
#include <string_view>

#include "cluster/sharding/protocol/message.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

inline constexpr std::size_t message_bytes_max = 1024 * 1024;

// Requires: the message is within the bounds of home.hpp.
std::string encode(const Message& message);
// Fails with invalid_argument for an invalid field, which the error names. Fields that a later version has
// added are skipped.
Result<Message> decode(std::string_view bytes);

}  // namespace shoal::sharding
