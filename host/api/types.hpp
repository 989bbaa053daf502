#pragma once
// This file declares the HTTP endpoints for entity types. They list a type's messages, resume a type that has
// stopped taking input, and delete its orphaned rows.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/parameters.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

struct MessageInfo {
  std::string name;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::uint32_t flags = 0;
};

void describe(Fields& fields, MessageInfo& message);

struct TypeMessages {
  std::string type;
  std::vector<MessageInfo> messages;
};

void describe(Fields& fields, TypeMessages& type);

// Members send each other this document, so that a host can serve the callers of a type whose module it
// lacks.
struct TypeDescription : TypeMessages {
  std::string version{};  // of the module
  std::string schemas{};  // the module's unvalidated `shoal.schema/1` document; may be empty
};

void describe(Fields& fields, TypeDescription& type);

// Returns invalid_argument for a malformed document, too many messages, an invalid name, an unknown codec, or
// two messages whose names have the same hash.
Result<TypeDescription> read_type_description(std::string_view text);

struct ResumeType {
  std::string type;
  bool keep_rejecting = false;
};

void describe(Fields& fields, ResumeType& request);

struct ResumedType {
  std::string type;
  Unanswered unanswered{};
};

void describe(Fields& fields, ResumedType& resumed);

struct DropRows {
  std::string type;
  std::string collection;
};

void describe(Fields& fields, DropRows& request);

struct DroppingRows {
  std::string type;
  Unanswered unanswered{};
};

void describe(Fields& fields, DroppingRows& reply);

// Describes the newest version of a type, even if only other members have its module. Fails with `not_found`
// for an unknown type, and with `unavailable` until this host has fetched the description.
using DescribeType = std::function<Result<TypeDescription>(const std::string& type)>;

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

inline constexpr Endpoint<ResumeType, ResumedType> resume_type{{
    .method = Method::post,
    .path = "/v1/types/{type}/resume",
    .id = "resumeType",
    .summary = "Close a type's circuit breakers, and end its suspension after crashes, on all hosts",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .errors = {500, 503, 504},
}};

inline constexpr Endpoint<DropRows, DroppingRows> drop_rows{{
    .method = Method::post,
    .path = "/v1/types/{type}/drop-rows",
    .id = "dropRows",
    .summary = "Start to delete the rows of a collection that the type no longer declares, on all hosts",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .errors = {422, 500, 503, 504},
}};

}  // namespace endpoints
}  // namespace shoal::management
