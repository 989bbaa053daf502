#include "host/modules/known_type.hpp"

#include <utility>

namespace shoal::modules {

KnownType::KnownType(std::string type_name, const std::vector<MessageType>& messages)
    : name(std::move(type_name)) {
  for (const MessageType& one : messages) messages_.add(one.number, one);
  for (const MessageType& one : messages_.values()) by_name_.emplace(one.name, &one);
}

const MessageType* KnownType::find_message(std::string_view message_name) const {
  const auto found = by_name_.find(message_name);
  return found == by_name_.end() ? nullptr : found->second;
}

}  // namespace shoal::modules
