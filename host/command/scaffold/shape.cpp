#include "host/command/scaffold/shape.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <string_view>

#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::command {
namespace {

// Sampled objects are maps if they have this many different keys, and each has only a small share of them.
constexpr std::size_t map_keys_min = 20;
constexpr std::size_t map_sparseness_min = 4;

// Returns a JSON null if the schema lacks the keyword.
const OrderedJson& keyword(const OrderedJson& schema, const char* name) {
  static const OrderedJson absent;
  const auto found = schema.find(name);
  return found == schema.end() ? absent : *found;
}

const OrderedJson* referenced_schema(const OrderedJson& reference, const OrderedJson& document) {
  const auto* text = reference.get_ptr<const std::string*>();
  if (text == nullptr || !text->starts_with('#')) return nullptr;
  try {
    return &document.at(OrderedJson::json_pointer(text->substr(1)));
  } catch (const OrderedJson::exception&) {
    return nullptr;
  }
}

Shape::Kind kind_of_text(const std::string& text) {
  // Python has only the years 1 to 9999.
  if (!detail::IsoTimeParser::parse(text) || text.starts_with("0000") || !detail::is_digit(text.front()))
    return Shape::Kind::text;
  return text.find(':') == std::string::npos ? Shape::Kind::date : Shape::Kind::time;
}

}  // namespace

void Shape::add_value(const OrderedJson& value) {
  if (value.is_null()) {
    is_optional_ = true;
  } else if (value.is_boolean()) {
    kinds_.insert(Kind::boolean);
  } else if (value.is_number_unsigned()) {
    kinds_.insert(value.get<std::uint64_t>() > INT64_MAX ? Kind::unsigned_integer : Kind::integer);
  } else if (value.is_number_integer()) {
    kinds_.insert(Kind::integer);
    has_negative_ = true;
  } else if (value.is_number()) {
    kinds_.insert(Kind::real);
  } else if (const auto* text = value.get_ptr<const std::string*>()) {
    const bool is_non_finite = *text == "NaN" || *text == "Infinity" || *text == "-Infinity";
    const Kind kind = is_non_finite && kinds_.contains(Kind::real) ? Kind::real : kind_of_text(*text);
    kinds_.insert(kind);
    if (kind == Kind::real) may_be_non_finite_ = true;
  } else {
    kinds_.insert(value.is_array() ? Kind::array : Kind::object);
    values_.push_back(&value);
  }
}

// The parts of `allOf` count as alternatives, which only makes more fields optional.
void Shape::add_schema(Schema schema) {
  std::vector<const OrderedJson*> nodes{schema.node};
  std::set<const OrderedJson*> visited;
  for (std::size_t next = 0; next < nodes.size(); ++next) {
    const OrderedJson& node = *nodes[next];
    if (!visited.insert(&node).second) continue;
    const std::size_t count = nodes.size();
    if (const auto* target = referenced_schema(keyword(node, "$ref"), *schema.document))
      nodes.push_back(target);
    for (const char* name : {"anyOf", "oneOf", "allOf"}) {
      for (const OrderedJson& alternative : keyword(node, name)) nodes.push_back(&alternative);
    }
    if (!add_types({&node, schema.document}) && nodes.size() == count) is_optional_ = true;
  }
}

// Returns false if the schema itself does not restrict the type.
bool Shape::add_types(Schema schema) {
  const OrderedJson& types = keyword(*schema.node, "type");
  for (const OrderedJson& type : types) add_type(type, schema);
  if (!types.empty()) return true;
  if (schema.node->contains("properties")) add_type("object", schema);
  const OrderedJson& choices = keyword(*schema.node, "enum");
  for (const OrderedJson& choice : choices) add_value(choice);
  return !choices.empty();
}

void Shape::add_type(const OrderedJson& type, Schema schema) {
  const OrderedJson& format = keyword(*schema.node, "format");
  if (type == "boolean") {
    kinds_.insert(Kind::boolean);
  } else if (type == "integer") {
    kinds_.insert(format == "uint64" ? Kind::unsigned_integer : Kind::integer);
    has_negative_ = has_negative_ || format != "uint64";
  } else if (type == "number") {
    may_be_non_finite_ = true;
    kinds_.insert(Kind::real);
  } else if (type == "string") {
    kinds_.insert(format == "date-time" ? Kind::time : format == "date" ? Kind::date : Kind::text);
  } else if (type == "array" || type == "object") {
    kinds_.insert(type == "array" ? Kind::array : Kind::object);
    if (std::ranges::count(schemas_, schema) == 0) schemas_.push_back(schema);
  } else {
    is_optional_ = true;
  }
}

Shape::Kind Shape::kind() const {
  const auto is_within = [this](const std::set<Kind>& kinds) { return std::ranges::includes(kinds, kinds_); };
  if (kinds_.empty()) return Kind::unknown;
  if (kinds_.size() == 1) return *kinds_.begin();
  if (is_within({Kind::integer, Kind::unsigned_integer}) && !has_negative_) return Kind::unsigned_integer;
  if (is_within({Kind::integer, Kind::unsigned_integer, Kind::real})) return Kind::real;
  if (is_within({Kind::date, Kind::time})) return Kind::time;
  if (is_within({Kind::text, Kind::date, Kind::time})) return Kind::text;
  return kinds_.contains(Kind::array) || kinds_.contains(Kind::object) ? Kind::mixed : Kind::variant;
}

std::vector<Shape> Shape::alternatives() const {
  std::vector<Shape> shapes(3);
  for (const Kind kind : kinds_) {
    const bool is_string = kind == Kind::text || kind == Kind::date || kind == Kind::time;
    Shape& shape = shapes[kind == Kind::boolean ? 0 : is_string ? 2 : 1];
    shape.kinds_.insert(is_string ? Kind::text : kind);
    shape.has_negative_ = has_negative_;
  }
  shapes[1].may_be_non_finite_ = may_be_non_finite_ && shapes[2].kinds_.empty();
  std::erase_if(shapes, [](const Shape& shape) { return shape.kinds_.empty(); });
  return shapes;
}

std::string Shape::title() const {
  std::set<std::string> titles;
  for (const Schema& schema : schemas_) {
    if (const auto* title = keyword(*schema.node, "title").get_ptr<const std::string*>())
      titles.insert(*title);
  }
  return titles.size() == 1 ? *titles.begin() : "";
}

bool Shape::is_map() const {
  const auto is_declared = [this](const char* name) {
    return std::ranges::any_of(schemas_, [&](Schema one) { return keyword(*one.node, name).is_object(); });
  };
  if (is_declared("properties")) return false;
  if (is_declared("additionalProperties") && elements().kind() != Kind::mixed) return true;
  std::set<std::string_view> keys;
  std::size_t key_count = 0;
  std::size_t object_count = 0;
  for (const OrderedJson* value : values_) {
    if (!value->is_object() || value->empty()) continue;
    for (const auto& [key, member] : value->get_ref<const OrderedJson::object_t&>()) keys.insert(key);
    key_count += value->size();
    ++object_count;
  }
  const bool is_numbered = !keys.empty() && std::ranges::all_of(keys, [](std::string_view key) {
    return !key.empty() && detail::is_digit(key.front());
  });
  const bool is_sparse =
      keys.size() >= map_keys_min && keys.size() * object_count >= map_sparseness_min * key_count;
  return (is_numbered || is_sparse) && elements().kind() != Kind::mixed;
}

std::vector<std::pair<std::string, Shape>> Shape::fields() const {
  std::vector<std::pair<std::string, Shape>> fields;
  std::map<std::string, std::size_t> indexes;
  // The number of schemas that require a field, plus the number of values that have it.
  std::map<std::string, std::size_t> presence;
  const auto field = [&](const std::string& name) -> Shape& {
    const auto [entry, is_new] = indexes.try_emplace(name, fields.size());
    if (is_new) fields.emplace_back(name, Shape());
    return fields[entry->second].second;
  };
  for (const Schema& schema : schemas_) {
    const auto* properties = keyword(*schema.node, "properties").get_ptr<const OrderedJson::object_t*>();
    if (properties == nullptr) continue;
    std::set<std::string_view> required;
    for (const OrderedJson& name : keyword(*schema.node, "required")) {
      if (name.is_string()) required.insert(name.get_ref<const std::string&>());
    }
    for (const auto& [name, property] : *properties) {
      field(name).add_schema({&property, schema.document});
      if (required.contains(name)) ++presence[name];
    }
  }
  for (const OrderedJson* value : values_) {
    if (!value->is_object()) continue;
    for (const auto& [name, member] : value->get_ref<const OrderedJson::object_t&>()) {
      field(name).add_value(member);
      ++presence[name];
      // In a change event, such as Debezium's, `after` becomes the next event's `before`.
      if (name == "after" && member.is_object() && value->contains("before"))
        field("before").add_value(member);
    }
  }
  for (auto& [name, shape] : fields) {
    if (schemas_.empty() || presence[name] < schemas_.size() + values_.size()) shape.is_optional_ = true;
  }
  return fields;
}

Shape Shape::elements() const {
  Shape elements;
  for (const Schema& schema : schemas_) {
    const char* const name = kinds_.contains(Kind::array) ? "items" : "additionalProperties";
    elements.add_schema({&keyword(*schema.node, name), schema.document});
  }
  for (const OrderedJson* value : values_) {
    for (const OrderedJson& element : *value) elements.add_value(element);
  }
  return elements;
}

bool Shape::repeats(const Shape& outer) const {
  return !schemas_.empty() && std::ranges::all_of(schemas_, [&](Schema one) {
    return std::ranges::count(outer.schemas_, one) > 0;
  });
}

}  // namespace shoal::command
