#include "host/management/api/type_messages.hpp"

#include <cstdint>
#include <set>

#include "host/management/api/json.hpp"
#include "host/management/api/json_text.hpp"
#include "shoal/event_number.hpp"

namespace shoal::management {

std::string messages_json(const std::string& type, const std::vector<MessageInfo>& messages) {
  Json shown = Json::array();
  for (const MessageInfo& message : messages) {
    shown.push_back({{"name", message.name}, {"codec", message.codec}, {"flags", message.flags}});
  }
  return line_of({{"type", type}, {"messages", std::move(shown)}});
}

Result<std::vector<MessageInfo>> read_messages(std::string_view text) {
  SHOAL_TRYV(check_json(text));
  std::vector<MessageInfo> messages;
  std::set<std::uint32_t> numbers;
  try {
    const Json document = Json::parse(text);
    for (const Json& message : document.at("messages")) {
      messages.push_back({message.at("name").get<std::string>(),
                          whole_number<std::uint32_t>(message.at("codec")),
                          whole_number<std::uint32_t>(message.at("flags"))});
      if (messages.back().codec > SHOAL_CODEC_MSGPACK)
        return error(ErrorCode::invalid_argument, "a message has a codec that this host does not know");
      if (!numbers.insert(event_number(messages.back().name)).second)
        return error(ErrorCode::invalid_argument, "two messages have one number");
    }
  } catch (const Json::exception& failure) {
    return error(ErrorCode::invalid_argument, failure.what());
  }
  return messages;
}

}  // namespace shoal::management
