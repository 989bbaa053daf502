#include "host/api/types.hpp"

#include <set>

#include "host/api/json_codec.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/event_number.hpp"

namespace shoal::management {

Result<TypeDescription> read_type_description(std::string_view text) {
  constexpr std::size_t messages_max = 2 * 4'096;  // of the two versions of a module that is being replaced
  SHOAL_TRY(type, read_reply<TypeDescription>(text));
  if (!shoal::detail::is_type_name(type.type))
    return error(ErrorCode::invalid_argument, "the description of the entity type has no valid name");
  if (type.messages.size() > messages_max)
    return error(ErrorCode::invalid_argument, "type {} has more than {} messages", type.type, messages_max);
  std::set<std::uint32_t> numbers;
  for (const MessageInfo& message : type.messages) {
    if (!shoal::detail::is_message_name(message.name))
      return error(ErrorCode::invalid_argument, "type {} has a message with an invalid name", type.type);
    if (message.codec > SHOAL_CODEC_MSGPACK)
      return error(ErrorCode::invalid_argument, "message {} has an unknown codec", message.name);
    if (!numbers.insert(event_number(message.name)).second)
      return error(
          ErrorCode::invalid_argument,
          "the description of the entity type gives message {} the same numeric id as another message",
          message.name);
  }
  return type;
}

void describe(Fields& fields, MessageInfo& message) {
  fields.add("name", message.name, "The message's name.");
  fields.add("codec", message.codec, "0: bytes, 1: JSON, 2: MessagePack.").range(0, SHOAL_CODEC_MSGPACK);
  fields.add("flags", message.flags, "The `SHOAL_MESSAGE_TYPE_` flags of the ABI.");
}

void describe(Fields& fields, TypeMessages& type) {
  fields.name("TypeMessages", "What a sender needs to know about a type.");
  fields.add("type", type.type, "The entity type.");
  fields.add("messages", type.messages, "The messages that it accepts.");
}

void describe(Fields& fields, TypeDescription& type) {
  describe(fields, static_cast<TypeMessages&>(type));
  fields.add("version", type.version);
  fields.add("schemas", type.schemas);
}

void describe(Fields& fields, ResumeType& request) {
  fields.name("TypeResumption", "How to resume a type.");
  add_type(fields, request.type);
  fields
      .add("keep_rejecting", request.keep_rejecting,
           "Keep each shard's circuit breaker closed until that shard's next success.")
      .optional();
}

void describe(Fields& fields, ResumedType& resumed) {
  fields.name("ResumedType", "A type that is resumed on every member that replied.");
  fields.add("type", resumed.type, "The entity type.");
  add_unanswered(fields, resumed.unanswered);
}

void describe(Fields& fields, DropRows& request) {
  fields.name("RowDeletion", "Which rows of a type to delete.");
  add_type(fields, request.type);
  fields.add("collection", request.collection, "The name of the collection or operator.");
}

void describe(Fields& fields, DroppingRows& reply) {
  fields.name("DroppingRows", "A type whose rows every member that replied is deleting.");
  fields.add("type", reply.type, "The entity type.");
  add_unanswered(fields, reply.unanswered);
}

}  // namespace shoal::management
