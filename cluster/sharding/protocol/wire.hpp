#pragma once
// Wire: a message of sharding as bytes, between hosts and in the coordinator's log. WIRE.md describes them.

#include <cstddef>
#include <string>
#include <string_view>

#include "cluster/sharding/protocol/message.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

inline constexpr std::size_t message_bytes_max = 1024 * 1024;

// Requires: the message keeps the bounds of home.hpp.
std::string encode(const Message& message);
// invalid_argument: the text names the field. Fields that a later version has added are passed over.
Result<Message> decode(std::string_view bytes);

}  // namespace shoal::sharding
