#include "host/http/call_openapi.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "host/api/entities.hpp"
#include "host/api/json_text.hpp"
#include "host/http/openapi.hpp"
#include "shoal/abi/schema.h"
#include "shoal/detail/printable.hpp"

namespace shoal::management {
namespace {

using Tree = nlohmann::ordered_json;
using MembersByName = std::map<std::string, std::string_view, std::less<>>;

constexpr std::size_t schema_depth_max = 64;
constexpr std::size_t schema_values_max = 100'000;
constexpr std::size_t definition_name_bytes_max = 128;

// The JSON form of the codec `bytes` (body_codec.hpp).
constexpr const char* bytes_schema = R"({"anyOf": [{"type": "string"}, {
  "type": "object",
  "properties": {"base64": {
    "type": "string",
    "pattern": "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/][AQgw]==|[A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=)?$"}},
  "required": ["base64"],
  "additionalProperties": false}]})";

// Unlike operator[], this does not search the object first. Requires: the name is new.
void append_member(Tree& object, std::string name, Tree value) {
  object.get_ref<Tree::object_t&>().emplace_back(std::move(name), std::move(value));
}

// Growing an object copies its members, because their names are const.
Tree object_with_capacity(std::size_t count) {
  Tree object = Tree::object();
  object.get_ref<Tree::object_t&>().reserve(count);
  return object;
}

// The members of the object `parent[name]`, or none if it is absent.
Result<MembersByName> members_at(const MembersByName& parent, std::string_view name) {
  MembersByName found;
  const auto member = parent.find(name);
  if (member == parent.end()) return found;
  if (!member->second.starts_with('{')) return error(ErrorCode::failed, "\"{}\" is not an object", name);
  SHOAL_TRY(members, split_object(member->second));
  for (JsonMember& one : members) found.emplace(std::move(one.name), one.value);
  return found;
}

bool is_definition_name(std::string_view name) {
  const auto is_allowed = [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && name.size() <= definition_name_bytes_max && std::ranges::all_of(name, is_allowed);
}

// Copies schemas out of a module's document, and turns the definitions to which they refer into components.
// It works on the text, because the library's parser takes quadratic time for an object that keeps its order.
class SchemaImporter {
 public:
  // `components` has the host's own schemas, and must outlive this object.
  SchemaImporter(MembersByName definitions, const Tree& components)
      : definitions_(std::move(definitions)), components_(components) {}

  // An absent schema allows any JSON.
  Result<Tree> schema_at(const MembersByName& parent, std::string_view name) {
    const auto found = parent.find(name);
    if (found == parent.end() || found->second == "true") return Tree::object();
    if (found->second.starts_with('{') || found->second == "false") return copy(found->second);
    return error(ErrorCode::failed, "\"{}\" is not a schema", name);
  }

  // Returns the host's components, and the definitions that the copied schemas need.
  Result<Tree> components() {
    auto all = components_.get<std::map<std::string, Tree>>();
    for (; !pending_.empty(); pending_.pop_front()) {
      SHOAL_TRY(schema, schema_at(definitions_, pending_.front()));
      all.emplace(component_names_.at(pending_.front()), std::move(schema));
    }
    Tree sorted = object_with_capacity(all.size());
    for (auto& [name, schema] : all) append_member(sorted, name, std::move(schema));
    return sorted;
  }

 private:
  // Requires: `json` is valid, and its depth is limited.
  Result<Tree> copy(std::string_view json) {
    if (++value_count_ > schema_values_max)
      return error(ErrorCode::failed, "they have more than {} values", schema_values_max);
    if (json.starts_with('[')) {
      Tree array = Tree::array();
      for (const std::string_view element : split_array(json)) {
        SHOAL_TRY(value, copy(element));
        array.push_back(std::move(value));
      }
      return array;
    }
    if (!json.starts_with('{')) return Tree::parse(json);
    SHOAL_TRY(members, split_object(json));
    Tree object = object_with_capacity(members.size());
    for (JsonMember& member : members) {
      // If "$ref" is the name of a property, its value is a schema.
      const bool is_reference = member.name == "$ref" && member.value.starts_with('"');
      SHOAL_TRY(value, is_reference ? reference(json_string(member.value)) : copy(member.value));
      append_member(object, std::move(member.name), std::move(value));
    }
    return object;
  }

  // Other references are refused, because a generator would fetch them.
  Result<Tree> reference(std::string_view target) {
    constexpr std::string_view prefix = "#/$defs/";
    const std::string name(target.starts_with(prefix) ? target.substr(prefix.size()) : "");
    if (!is_definition_name(name) || !definitions_.contains(name)) {
      return error(ErrorCode::failed, "the reference \"{}\" does not name one of the \"$defs\"",
                   shoal::detail::printable(target, definition_name_bytes_max));
    }
    const auto [entry, is_new] = component_names_.try_emplace(name, name);
    if (is_new) pending_.push_back(name);
    if (is_new && components_.contains(name)) {
      entry->second = "Module" + name;
      while (definitions_.contains(entry->second)) entry->second += '_';
    }
    return Tree("#/components/schemas/" + entry->second);
  }

  const MembersByName definitions_;
  const Tree& components_;
  std::map<std::string, std::string> component_names_;  // of the definitions in use
  std::deque<std::string> pending_;                     // the definitions that have yet to be copied
  std::size_t value_count_ = 0;
};

// The document of the endpoint `call_entity` alone.
Tree generic_document() {
  const Route route{&endpoints::call_entity.operation, Route::make<CallRequest>, Route::make<std::string>};
  return Tree::parse(openapi_document({&route, 1}));
}

// `item` is the path item of `call_entity`.
Result<Tree> path_item_of(Tree item, const std::string& type, const MessageInfo& message,
                          const MembersByName& schemas, SchemaImporter& importer) {
  std::erase_if(item.at("parameters").get_ref<Tree::array_t&>(),
                [](const Tree& parameter) { return parameter.at("name") != "id"; });
  Tree& operation = item.at("post");
  operation["operationId"] = type + "." + message.name;
  operation["summary"] = fmt::format("Send the message {} to an entity of type {}", message.name, type);
  operation["tags"] = Tree::array({type});
  operation["x-right"] = fmt::format("call:{}/{}", type, message.name);
  operation.erase("x-access");
  operation.erase("x-served-by");

  SHOAL_TRY(body, message.codec == SHOAL_CODEC_BYTES ? Result<Tree>(Tree::parse(bytes_schema))
                                                     : importer.schema_at(schemas, "body"));
  // Generated clients send no Content-Type without a body, so even an empty message is required.
  operation["requestBody"] = {{"required", true}};
  operation["requestBody"]["content"]["application/json"]["schema"] = std::move(body);

  SHOAL_TRY(reply, importer.schema_at(schemas, "reply"));
  Tree& responses = operation.at("responses");
  if (reply.is_boolean()) {
    responses.erase("200");
  } else {
    responses["200"]["description"] = "The entity's reply.";
    responses["200"]["content"]["application/json"]["schema"] = std::move(reply);
  }
  return item;
}

Result<Tree> document_of(const CallInterface& api) {
  const std::string_view text = api.schemas.empty() ? std::string_view("{}") : api.schemas;
  if (text.size() > SHOAL_SCHEMA_BYTES_MAX) return error(ErrorCode::failed, "they exceed 1 MiB");
  SHOAL_TRYV(check_json(text, schema_depth_max));
  SHOAL_TRY(root, members_at({{"schemas", trim_json(text)}}, "schemas"));
  SHOAL_TRY(types, members_at(root, "types"));
  SHOAL_TRY(definitions, members_at(root, "$defs"));

  Tree document = generic_document();
  document["info"] = {{"title", api.title}, {"version", api.version}};
  document.erase("servers");  // the default is the origin that has served the document
  const Tree generic_item = document.at("paths").front();
  SchemaImporter importer(std::move(definitions), document.at("components").at("schemas"));
  Tree paths = Tree::object();
  for (const TypeMessages& type : api.types) {
    SHOAL_TRY(messages, members_at(types, type.type));
    for (const MessageInfo& message : type.messages) {
      SHOAL_TRY(schemas, members_at(messages, message.name));
      SHOAL_TRY(item, path_item_of(generic_item, type.type, message, schemas, importer));
      append_member(paths, fmt::format("/v1/call/{}/{{id}}/{}", type.type, message.name), std::move(item));
    }
  }
  SHOAL_TRY(components, importer.components());
  document["paths"] = std::move(paths);
  document["components"]["schemas"] = std::move(components);
  return document;
}

}  // namespace

Result<std::string> call_openapi_document(const CallInterface& api) {
  const Result<Tree> document = document_of(api);
  // A module's version is arbitrary text.
  if (document) return document.value().dump(2, ' ', false, Tree::error_handler_t::replace) + "\n";
  return error(ErrorCode::failed, "the schemas of {} are invalid: {}; correct the module's factory {}",
               api.title, document.error().message, SHOAL_SCHEMA_FACTORY_ID);
}

}  // namespace shoal::management
