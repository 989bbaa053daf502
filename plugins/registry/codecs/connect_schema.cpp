#include "connect_schema.hpp"

#include <charconv>
#include <utility>

#include "logical_types.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::registry::codecs {
namespace {

constexpr std::size_t connect_name_bytes_max = 128;  // in an error

AvroKind connect_kind(std::string_view name) {
  constexpr std::pair<std::string_view, AvroKind> kinds[] = {
      {"boolean", AvroKind::boolean}, {"int8", AvroKind::int32},  {"int16", AvroKind::int32},
      {"int32", AvroKind::int32},     {"int64", AvroKind::int64}, {"float", AvroKind::real32},
      {"double", AvroKind::real64},   {"bytes", AvroKind::bytes}, {"string", AvroKind::string},
      {"array", AvroKind::array},     {"map", AvroKind::map},     {"struct", AvroKind::record}};
  for (const auto& [known, kind] : kinds) {
    if (known == name) return kind;
  }
  throw SchemaError("Kafka Connect has no type '" + detail::printable(name, connect_name_bytes_max) + "'");
}

std::string_view connect_name(const Node& schema) {
  const Node* const name = schema.find("name");
  return name == nullptr ? "" : name->text;
}

std::int32_t decimal_scale(const Node& schema) {
  const std::string_view text = attribute(attribute(schema, "parameters"), "scale", Node::Kind::text).text;
  std::int32_t scale = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), scale);
  if (error != std::errc() || end != text.data() + text.size())
    throw SchemaError("\"scale\" must be an integer in a string");
  return scale;
}

}  // namespace

ConnectSchema::ConnectSchema(std::string_view text) : text_(text) {
  Document document;
  try {
    const Node& schema = document.parse(text, {.node_count_max = schema_node_count_max});
    name_ = connect_name(schema);
    root_ = &parse(schema);
  } catch (const DecodeError& error) {
    throw SchemaError(error.what());
  }
}

const AvroType& ConnectSchema::parse(const Node& schema) {
  AvroType& type = types_.emplace_back();
  type.name = attribute(schema, "type", Node::Kind::text).text;
  type.kind = connect_kind(type.name);
  if (type.kind == AvroKind::array) type.element = &parse(attribute(schema, "items"));
  if (type.kind == AvroKind::map) {
    type.key = &parse(attribute(schema, "keys"));
    type.element = &parse(attribute(schema, "values"));
  }
  if (type.kind == AvroKind::record) parse_fields(schema, type);
  const std::string_view name = connect_name(schema);
  apply_connect_name(name, type);
  if (type.kind == AvroKind::bytes && name == "org.apache.kafka.connect.data.Decimal") {
    type.kind = AvroKind::decimal;
    type.scale = decimal_scale(schema);
  }
  const Node* const optional = schema.find("optional");
  if (optional == nullptr || optional->number == 0) return type;
  return types_.emplace_back(AvroType{.kind = AvroKind::choice, .branches = {&null_, &type}});
}

void ConnectSchema::parse_fields(const Node& schema, AvroType& record) {
  // A description tells records apart by their names, and takes the part after the last dot as their title.
  record.name = connect_name(schema);
  if (record.name.empty()) record.name = std::to_string(types_.size()) + '.';
  for (const Node& field : attribute(schema, "fields", Node::Kind::array)) {
    const std::string& name = field_names_.emplace_back(attribute(field, "field", Node::Kind::text).text);
    try {
      if (!record.index.emplace(name, record.fields.size()).second) throw SchemaError("it is declared twice");
      record.fields.push_back({FieldName(name), &parse(field), nullptr});
    } catch (const SchemaError& error) {
      throw SchemaError("field '" + detail::printable(name, connect_name_bytes_max) + "': " + error.what());
    }
  }
}

}  // namespace shoal::registry::codecs
