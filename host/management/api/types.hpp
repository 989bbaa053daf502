#pragma once
// This file declares the HTTP endpoints for entity types. They list a type's messages, and change the
// settings that can change at run time.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/parameters.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

struct MessageInfo {
  std::string name;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::uint32_t flags = 0;
};

inline void describe(Fields& fields, MessageInfo& message) {
  fields.add("name", message.name, "The message's name.");
  fields.add("codec", message.codec, "0: bytes, 1: JSON, 2: MessagePack.").range(0, SHOAL_CODEC_MSGPACK);
  fields.add("flags", message.flags, "The `SHOAL_MESSAGE_TYPE_` flags of the ABI.");
}

struct TypeMessages {
  std::string type;
  std::vector<MessageInfo> messages;
};

inline void describe(Fields& fields, TypeMessages& type) {
  fields.name("TypeMessages", "What a sender needs to know about a type.");
  fields.add("type", type.type, "The entity type.");
  fields.add("messages", type.messages, "The messages that it accepts.");
}

// Members send each other this document, so that a host can serve the callers of a type whose module it
// lacks.
struct TypeDescription : TypeMessages {
  std::string version{};  // of the module
  std::string schemas{};  // the module's unvalidated `shoal.schema/1` document; may be empty
};

inline void describe(Fields& fields, TypeDescription& type) {
  describe(fields, static_cast<TypeMessages&>(type));
  fields.add("version", type.version);
  fields.add("schemas", type.schemas);
}

// Returns invalid_argument for a malformed document, too many messages, an invalid name, an unknown codec, or
// two messages whose names have the same hash.
Result<TypeDescription> read_type_description(std::string_view text);

struct TypeChange {
  std::uint32_t active_entities_max = 0;  // 0 means unlimited
};

struct ChangeType {
  std::string type;
  TypeChange change;
};

inline void describe(Fields& fields, ChangeType& request) {
  fields.name("TypeChange", "New settings for a type.");
  add_type(fields, request.type);
  fields
      .add("active_entities_max", request.change.active_entities_max,
           "The maximum number of active entities. Null means unlimited.")
      .range(1, UINT32_MAX)
      .null_if_empty();
}

struct TypeSettings : ChangeType {
  Unanswered unanswered{};
};

inline void describe(Fields& fields, TypeSettings& settings) {
  describe(fields, static_cast<ChangeType&>(settings));
  fields.name("TypeSettings", "The settings in effect on every member that replied.");
  add_unanswered(fields, settings.unanswered);
}

namespace endpoints {

inline constexpr Endpoint<TypePath, TypeMessages> list_messages{{
    .method = Method::get,
    .path = "/v1/types/{type}",
    .id = "typeMessages",
    .summary = "List the messages of a type",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::any_member,
    .errors = {503},
}};

inline constexpr Endpoint<TypePath, std::string> show_type_openapi{{
    .method = Method::get,
    .path = "/v1/call/{type}/openapi.json",
    .id = "typeOpenapi",
    .summary = "Get the OpenAPI document for calls to a type",
    .access = Access::read,
    .right = Right::call,
    .responses = {{{200, "An OpenAPI 3.1 document with one operation for each message."}}},
    .errors = {500, 503},
}};

inline constexpr Endpoint<ChangeType, TypeSettings> change_type{{
    .method = Method::post,
    .path = "/v1/types/{type}",
    .id = "changeType",
    .summary = "Change a type's settings on each host until that host restarts",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::all_members,
    .errors = {500, 504},
}};

inline constexpr Endpoint<TypePath, Nothing> resume_type{{
    .method = Method::post,
    .path = "/v1/types/{type}/resume",
    .id = "resumeType",
    .summary = "Let a type that was suspended after repeated crashes run again on all hosts",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::here,
    .responses = {{{204, "The type is not suspended.", ResponseSpec::Body::none}}},
    .errors = {500, 503, 504},
}};

}  // namespace endpoints
}  // namespace shoal::management
