#include "host/sources/source_message.hpp"

namespace shoal::sources {

Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type) {
  const auto require = [&](const std::string& name) -> Result<modules::MessageNumber> {
    if (const auto* message = type.find_message(name)) return message->number;
    return error(ErrorCode::bad_config,
                 "source '{}': type {} has no message '{}': `shoal module check` lists its messages",
                 source.name, type.name, name);
  };
  for (const auto& [record_type, name] : source.messages) SHOAL_TRYV(require(name));
  return require(source.message);
}

lanes::Preparation preparation_of(const config::Source& source) {
  lanes::Preparation preparation{.format = source.format};
  for (const auto& [record_type, name] : source.messages)
    preparation.messages.emplace(record_type, modules::message_number(name));
  return preparation;
}

Error type_not_loaded(const std::string& type) {
  return error(ErrorCode::not_found, "type {} is not loaded: load the module that provides it", type);
}

Error type_reopening(const std::string& type) {
  return error(ErrorCode::unavailable, "waiting for type {} to reopen with its new settings", type);
}

}  // namespace shoal::sources
