#include "host/sources/source_message.hpp"

namespace shoal::sources {

Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type) {
  if (const auto* message = type.find_message(source.message)) return message->number;
  return error(ErrorCode::bad_config, "source '" + source.name + "': type " + type.name +
                                          " has no message '" + source.message +
                                          "': name one of its messages, which `shoal module check` lists");
}

Error type_not_loaded(const std::string& type) {
  return error(ErrorCode::not_found, "type " + type + " is not loaded: load the module that has it");
}

}  // namespace shoal::sources
