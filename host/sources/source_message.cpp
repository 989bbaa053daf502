#include "host/sources/source_message.hpp"

#include "host/config/source_keys.hpp"

namespace shoal::sources {

Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type) {
  const auto require = [&](const std::string& name) -> Result<modules::MessageNumber> {
    if (const auto* message = type.find_message(name)) {
      if (source.time.kind == config::RecordTime::message && !type.behaviour.has_event_time(message->index)) {
        return error(ErrorCode::bad_config,
                     "source '{}' has time = \"message\", but message '{}' of type {} has no event_time(): "
                     "add a const member function of that name, or set time = \"timestamp\"",
                     source.name, name, type.name);
      }
      if (!source.has_id_in_message() || type.behaviour.names_entity(message->index)) return message->number;
      return error(ErrorCode::bad_config,
                   "source '{}' has id = \"message\", but message '{}' of type {} has no entity_id(): add a "
                   "const member function of that name, which returns a string or an integer",
                   source.name, name, type.name);
    }
    return error(ErrorCode::bad_config,
                 "source '{}': type {} has no message '{}': `shoal module check` lists its messages",
                 source.name, type.name, name);
  };
  for (const auto& [record_type, name] : source.messages) SHOAL_TRYV(require(name));
  return require(source.message);
}

engine::Preparation preparation_of(const config::Source& source) {
  engine::Preparation preparation{.format = source.format,
                                  .reads_time = source.time.kind == config::RecordTime::message,
                                  .message_header = source.message_header};
  for (const auto& [record_type, name] : source.messages)
    preparation.messages.emplace(record_type, modules::message_number(name));
  if (source.has_id_in_message()) {
    preparation.id = engine::Preparation::IdFrom::message;
  } else if (const auto built_in = kafka::built_in_key_format(source.key_format)) {
    preparation.key_format = *built_in;
  } else {
    preparation.id = engine::Preparation::IdFrom::json_key;
    preparation.key_module_format = key_module_format(source);
  }
  return preparation;
}

Error type_not_loaded(const std::string& type) {
  return error(ErrorCode::not_found, "type {} is not loaded: load the module that provides it", type);
}

Error type_reopening(const std::string& type) {
  return error(ErrorCode::unavailable, "waiting for type {} to reopen with its new settings", type);
}

}  // namespace shoal::sources
