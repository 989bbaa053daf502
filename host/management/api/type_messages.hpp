#pragma once
// The messages of a type as a document: all that a host without its module needs to send. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/shards_api.hpp"

namespace shoal::management {

// The answer of `GET /v1/types/{type}`.
std::string messages_json(const std::string& type, const std::vector<MessageInfo>& messages);
// invalid_argument: it is no such document, a codec is unknown, or two messages have one number.
Result<std::vector<MessageInfo>> read_messages(std::string_view text);

}  // namespace shoal::management
