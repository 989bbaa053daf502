#include "host/management/api/types.hpp"

#include <set>

#include "host/management/api/json_codec.hpp"
#include "shoal/event_number.hpp"

namespace shoal::management {

std::string messages_json(const std::string& type, const std::vector<MessageInfo>& messages) {
  return write_json(value_of(TypeMessages{type, messages}));
}

Result<std::vector<MessageInfo>> read_messages(std::string_view text) {
  SHOAL_TRY(type, read_reply<TypeMessages>(text));
  if (type.type.empty())
    return error(ErrorCode::invalid_argument, "the description of the entity type has no name");
  std::set<std::uint32_t> numbers;
  for (const MessageInfo& message : type.messages) {
    if (message.codec > SHOAL_CODEC_MSGPACK)
      return error(ErrorCode::invalid_argument, "message {} has an unknown codec", message.name);
    if (!numbers.insert(event_number(message.name)).second)
      return error(
          ErrorCode::invalid_argument,
          "the description of the entity type gives message {} the same numeric id as another message",
          message.name);
  }
  return std::move(type.messages);
}

}  // namespace shoal::management
