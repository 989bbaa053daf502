#include "avro_types.hpp"

#include <algorithm>
#include <utility>

#include "logical_types.hpp"

namespace shoal::registry::codecs {
namespace {

constexpr unsigned avro_schema_depth_max = 512;  // a nested, nullable record takes four levels of JSON
constexpr std::size_t avro_name_bytes_max = 2048;

std::optional<AvroKind> primitive_kind(std::string_view name) {
  constexpr std::pair<std::string_view, AvroKind> primitives[] = {
      {"null", AvroKind::null},   {"boolean", AvroKind::boolean}, {"int", AvroKind::int32},
      {"long", AvroKind::int64},  {"float", AvroKind::real32},    {"double", AvroKind::real64},
      {"bytes", AvroKind::bytes}, {"string", AvroKind::string}};
  for (const auto& [known, kind] : primitives) {
    if (known == name) return kind;
  }
  return std::nullopt;
}

std::string qualified(std::string_view name, std::string_view space) {
  if (name.starts_with('.')) return std::string(name.substr(1));
  if (space.empty() || name.find('.') != std::string_view::npos) return std::string(name);
  return std::string(space).append(".").append(name);
}

void add_to_index(std::string_view name, AvroType& type) {
  if (!type.index.emplace(name, static_cast<std::uint32_t>(type.index.size())).second)
    throw SchemaError("'" + type.name + "' has '" + std::string(name) + "' twice");
}

}  // namespace

const Node& attribute(const Node& schema, const char* name, std::optional<Node::Kind> kind) {
  const Node* const found = schema.find(name);
  if (found == nullptr) throw SchemaError("\"" + std::string(name) + "\" is missing");
  if (kind && found->kind != *kind)
    throw SchemaError("\"" + std::string(name) + "\" must be " + std::string(to_string(*kind)));
  return *found;
}

std::optional<std::uint32_t> count_attribute(const Node& schema, std::string_view name) {
  const Node* const found = schema.find(name);
  if (found == nullptr || found->kind != Node::Kind::natural || found->number > INT32_MAX)
    return std::nullopt;
  return static_cast<std::uint32_t>(found->number);
}

const AvroType& AvroTypes::add(std::string_view text) {
  Source& source = sources_.emplace_back();
  source.text = text;
  try {
    const Node& schema = source.document.parse(
        source.text,
        {.depth_max = avro_schema_depth_max, .node_count_max = schema_node_count_max - node_count_});
    node_count_ += 1 + schema.descendant_count;
    return parse(schema, "");
  } catch (const DecodeError& error) {
    throw SchemaError(error.what());
  }
}

const AvroType& AvroTypes::parse(const Node& schema, std::string_view space) {
  if (schema.kind == Node::Kind::array) return parse_union(schema, space);
  const Node& declared = schema.is_text() ? schema : attribute(schema, "type");
  if (!declared.is_text()) return parse(declared, space);
  const std::string_view name = declared.text;
  if (const std::optional<AvroKind> kind = primitive_kind(name)) {
    AvroType& type = types_.emplace_back();
    type.kind = *kind;
    type.name = name;
    apply_logical_types(schema, type);
    return type;
  }
  if (schema.is_text()) return resolve(name, space);
  if (name == "array" || name == "map") {
    AvroType& type = types_.emplace_back();
    type.kind = name == "array" ? AvroKind::array : AvroKind::map;
    type.name = name;
    type.element = &parse(attribute(schema, name == "array" ? "items" : "values"), space);
    return type;
  }
  if (name != "record" && name != "error" && name != "enum" && name != "fixed") return resolve(name, space);
  AvroType& type = declare(schema, space);
  if (name == "fixed") {
    type.kind = AvroKind::bytes;
    type.size = count_attribute(schema, "size");
    if (!type.size) throw SchemaError("'" + type.name + "' has no valid \"size\"");
  } else if (name == "enum") {
    type.kind = AvroKind::enumeration;
    for (const Node& symbol : attribute(schema, "symbols", Node::Kind::array)) {
      if (!symbol.is_text()) throw SchemaError("a symbol of '" + type.name + "' is not a string");
      add_to_index(type.symbols.emplace_back(symbol.text), type);
    }
  } else {
    type.kind = AvroKind::record;
    parse_fields(schema, type);
  }
  apply_logical_types(schema, type);
  return type;
}

const AvroType& AvroTypes::parse_union(const Node& schema, std::string_view space) {
  AvroType& type = types_.emplace_back();
  type.kind = AvroKind::choice;
  for (const Node& branch : schema) {
    type.branch_order.push_back(static_cast<std::uint32_t>(type.branches.size()));
    type.branches.push_back(&parse(branch, space));
    if (type.branches.back()->kind == AvroKind::choice) throw SchemaError("a union contains another union");
  }
  std::ranges::sort(type.branch_order, {},
                    [&](std::uint32_t index) { return std::pair(type.branches[index]->kind, index); });
  return type;
}

void AvroTypes::parse_fields(const Node& schema, AvroType& record) {
  const std::size_t dot = record.name.rfind('.');
  const std::string_view space(record.name.data(), dot == std::string::npos ? 0 : dot);
  for (const Node& field : attribute(schema, "fields", Node::Kind::array)) {
    const std::string_view name = attribute(field, "name", Node::Kind::text).text;
    add_to_index(name, record);
    try {
      record.fields.push_back(
          {FieldName(name), &parse(attribute(field, "type"), space), field.find("default")});
    } catch (const SchemaError& error) {
      throw SchemaError("field '" + std::string(name) + "': " + error.what());
    }
  }
}

// Kafka Connect's Avro converters keep the name of a type that Avro lacks in "connect.name".
void AvroTypes::apply_logical_types(const Node& schema, AvroType& type) const {
  const AvroKind underlying = type.kind;
  apply_avro_logical_type(schema, type);
  if (part_ == Part::key && type.counts_span()) type.kind = underlying;
  const Node* const name = schema.find("connect.name");
  if (name != nullptr && part_ == Part::value) apply_connect_name(name->text, type);
}

// Several references may contain the same type, so a later definition replaces an earlier one.
AvroType& AvroTypes::declare(const Node& schema, std::string_view space) {
  const Node* const own_space = schema.find("namespace");
  if (own_space != nullptr && own_space->is_text()) space = own_space->text;
  AvroType& type = types_.emplace_back();
  type.name = qualified(attribute(schema, "name", Node::Kind::text).text, space);
  if (type.name.size() > avro_name_bytes_max) throw SchemaError("a type's name is longer than 2,048 bytes");
  if (primitive_kind(type.name)) throw SchemaError("the primitive type '" + type.name + "' is redefined");
  named_[type.name] = &type;
  return type;
}

// As in Java, a name that is not in the enclosing namespace may be in the null namespace.
const AvroType& AvroTypes::resolve(std::string_view name, std::string_view space) const {
  auto found = named_.find(qualified(name, space));
  if (found == named_.end()) found = named_.find(name);
  if (found == named_.end())
    throw SchemaError("neither the schema nor its references define '" + qualified(name, space) + "'");
  return *found->second;
}

}  // namespace shoal::registry::codecs
