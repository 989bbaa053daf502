#include "host/api/json_codec.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

// A reply may embed a value that is as deep as a request may be.
constexpr std::size_t reply_depth_max = 2 * json_depth_max;

std::string quote(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string write_integer(Value value, const Field& field) {
  const std::uint64_t number = value.integer();
  if (!field.names.empty()) {
    const std::string name = name_of(field.names, number);
    return name.empty() ? "null" : quote(name);
  }
  if (number == 0 && field.is_null_if_empty) return "null";
  const std::string digits =
      value.type->min < 0 ? std::to_string(static_cast<std::int64_t>(number)) : std::to_string(number);
  return field.encoding == Field::Encoding::decimal ? quote(digits) : digits;
}

std::string write_string(const std::string& text, const Field& field) {
  if (text.empty() && field.is_null_if_empty) return "null";
  if (field.encoding == Field::Encoding::percent) return quote(percent_encode(text));
  // The text may come from another host. If it is not JSON, it is written as a string.
  if (field.encoding == Field::Encoding::json && check_json(text, reply_depth_max)) return text;
  return quote(text);
}

std::string write_value(Value value, const Field& field) {
  switch (value.kind()) {
    case Value::Kind::boolean:
      return value.boolean() ? "true" : "false";
    case Value::Kind::integer:
      return write_integer(value, field);
    case Value::Kind::real:
      return nlohmann::json(value.real()).dump();
    case Value::Kind::string:
      return write_string(value.string(), field);
    case Value::Kind::object:
      return write_json(value.fields().all);
    default:
      break;
  }
  std::string text;
  for (const Element& element : value.elements()) {
    if (!text.empty()) text += ',';
    if (value.kind() == Value::Kind::map) text += quote(element.key) + ':';
    text += write_value(element.value, field);
  }
  if (value.kind() == Value::Kind::optional) return text.empty() ? "null" : text;
  return value.kind() == Value::Kind::map ? '{' + text + '}' : '[' + text + ']';
}

std::string list_names(const std::vector<std::string_view>& names) {
  std::string text;
  for (const std::string_view name : names) text.append(text.empty() ? "" : ", ").append(name);
  return text;
}

// Reads valid JSON text into a value. `path_` names that value in errors.
class JsonReader {
 public:
  enum class Mode : std::uint8_t { request, reply };

  JsonReader(Mode mode, std::string path) : mode_(mode), path_(std::move(path)) {}

  Result<void> read(std::string_view json, Value value, const Field& field) const {
    const Value::Kind kind = value.kind();
    if (kind == Value::Kind::optional)
      return json == "null" ? Result<void>(success()) : read(json, value.add_element(), field);
    if (kind == Value::Kind::object) return read_object(json, value.fields().all);
    if (kind == Value::Kind::list) return read_list(json, value, field);
    if (kind == Value::Kind::map) return read_map(json, value, field);
    if (field.encoding == Field::Encoding::json) {
      value.string() = json == "null" && field.is_null_if_empty ? "" : json;
      return success();
    }
    if (json == "null" && field.is_null_if_empty) return clear(value, field);
    const bool wants_string =
        kind == Value::Kind::string || !field.names.empty() || field.encoding == Field::Encoding::decimal;
    if (wants_string != json.starts_with('"')) return mismatch(value, field);
    std::string text = wants_string ? json_string(json) : std::string(json);
    if (field.encoding == Field::Encoding::percent) text = percent_decode_leniently(text);
    return read_scalar(text, value, field);
  }

  Result<void> read_object(std::string_view json, std::span<const Field> fields) const {
    if (!json.starts_with('{')) return must_be("an object");
    SHOAL_TRY(members, split_object(json));
    for (const JsonMember& member : members) {
      const auto field = std::ranges::find(fields, member.name, &Field::name);
      if (field != fields.end()) {
        SHOAL_TRYV(child(member.name).read(member.value, field->value, *field));
      } else if (mode_ == Mode::request) {
        return unknown(member.name, fields);
      }
    }
    if (mode_ == Mode::reply) return success();
    for (const Field& field : fields) {
      if (!field.is_optional && std::ranges::count(members, field.name, &JsonMember::name) == 0)
        return missing_field(field);
    }
    return success();
  }

  // `text` has no quotes and no escapes.
  Result<void> read_scalar(std::string_view text, Value value, const Field& field) const {
    return assign(text, value, field) ? Result<void>(success()) : mismatch(value, field);
  }

 private:
  JsonReader child(const std::string& name) const {
    return {mode_, path_.empty() ? name : path_ + "." + name};
  }

  Result<void> read_list(std::string_view json, Value list, const Field& field) const {
    if (!json.starts_with('[')) return must_be("an array");
    std::size_t index = 0;
    for (const std::string_view element : split_array(json)) {
      const JsonReader reader(mode_, fmt::format("{}[{}]", path_, index++));
      SHOAL_TRYV(reader.read(element, list.add_element(), field));
    }
    return success();
  }

  Result<void> read_map(std::string_view json, Value map, const Field& field) const {
    if (!json.starts_with('{')) return must_be("an object");
    SHOAL_TRY(members, split_object(json));
    for (const JsonMember& member : members)
      SHOAL_TRYV(child(member.name).read(member.value, map.add_element(member.name), field));
    return success();
  }

  static Result<void> clear(Value value, const Field& field) {
    if (value.kind() == Value::Kind::string) value.string().clear();
    if (value.kind() == Value::Kind::integer) value.type->set(value.address, field.names.size());
    return success();
  }

  std::pair<std::uint64_t, std::uint64_t> bounds_of(Value value, const Field& field) const {
    if (mode_ == Mode::request && field.bounds) return *field.bounds;
    if (value.kind() == Value::Kind::integer) return {0, value.type->max};
    return {mode_ == Mode::request ? 1 : 0, std::numeric_limits<std::uint64_t>::max()};
  }

  bool assign(std::string_view text, Value value, const Field& field) const {
    if (value.kind() == Value::Kind::boolean) {
      value.boolean() = text == "true";
      return value.boolean() || text == "false";
    }
    if (value.kind() == Value::Kind::real) {
      // The writer gives null for a number that is not finite.
      const auto number = nlohmann::json::parse(text, nullptr, false);
      if (number.is_number()) value.real() = number.get<double>();
      return number.is_number() || (number.is_null() && mode_ == Mode::reply);
    }
    const auto name = std::ranges::find(field.names, text);
    if (mode_ == Mode::request && !field.names.empty() && name == field.names.end()) return false;
    const auto [least, most] = bounds_of(value, field);
    if (value.kind() == Value::Kind::string) {
      value.string() = text;
      return text.size() >= least && text.size() <= most;
    }
    std::optional<std::uint64_t> number = parse_number<std::uint64_t>(text);
    if (!field.names.empty()) number = static_cast<std::uint64_t>(name - field.names.begin());
    if (!number) {
      const auto negative = parse_number<std::int64_t>(text);
      if (!negative || *negative >= 0 || *negative < value.type->min || field.bounds) return false;
      number = static_cast<std::uint64_t>(*negative);
    } else if (*number < least || *number > most) {
      return false;
    }
    value.type->set(value.address, *number);
    return true;
  }

  Error mismatch(Value value, const Field& field) const {
    if (!field.names.empty()) return must_be("one of " + list_names(field.names));
    if (value.kind() == Value::Kind::boolean) return must_be("true or false");
    if (value.kind() == Value::Kind::real) return must_be("a number");
    const auto [least, most] = bounds_of(value, field);
    if (value.kind() == Value::Kind::integer) {
      if (value.type->min < 0 && !field.bounds) return must_be("an integer");
      return must_be(
          fmt::format("an integer from {} to {}{}", least, most, field.is_null_if_empty ? ", or null" : ""));
    }
    if (mode_ == Mode::reply) return must_be("a string");
    return must_be(field.bounds ? fmt::format("a string of {} to {} bytes", least, most)
                                : "a string that is not empty");
  }

  Error must_be(std::string_view expected) const {
    if (path_.empty()) return error(ErrorCode::invalid_argument, "the JSON value must be {}", expected);
    return error(ErrorCode::invalid_argument, "\"{}\" must be {}", path_, expected);
  }

  static Error unknown(const std::string& name, std::span<const Field> fields) {
    if (fields.empty()) return error(ErrorCode::invalid_argument, "unknown field \"{}\": send {{}}", name);
    std::vector<std::string_view> names;
    for (const Field& field : fields) names.push_back(field.name);
    return error(ErrorCode::invalid_argument, "unknown field \"{}\": the known fields are {}", name,
                 list_names(names));
  }

  Mode mode_;
  std::string path_;
};

}  // namespace

std::string write_json(Value value) { return write_value(value, Field{{}, {}, value}); }

std::string write_json(std::span<const Field> fields) {
  std::string text = "{";
  for (const Field& field : fields) {
    if (is_omitted(field)) continue;
    text.append(text.size() == 1 ? "\"" : ",\"").append(field.name).append("\":").append(write_json(field));
  }
  return text + '}';
}

std::string write_json(const Field& field) { return write_value(field.value, field); }

bool is_omitted(const Field& field) {
  if (!field.is_optional) return false;
  if (field.value.kind() == Value::Kind::string) return field.value.string().empty();
  return field.value.kind() == Value::Kind::optional && field.value.elements().empty();
}

Result<void> read_request(std::string_view json, std::span<const Field> fields) {
  SHOAL_TRYV(check_json(json));
  return JsonReader(JsonReader::Mode::request, "").read_object(trim_json(json), fields);
}

Result<void> read_parameter(std::string_view text, const Field& field) {
  const Value::Kind kind = field.value.kind();
  const bool is_container = kind == Value::Kind::optional || kind == Value::Kind::list;
  return JsonReader(JsonReader::Mode::request, std::string(field.name))
      .read_scalar(text, is_container ? field.value.add_element() : field.value, field);
}

Error missing_field(const Field& field) {
  return error(ErrorCode::invalid_argument, "the required field \"{}\" is missing. {}", field.name,
               field.description);
}

Result<void> read_reply(std::string_view json, Value into) {
  SHOAL_TRYV(check_json(json, reply_depth_max));
  return JsonReader(JsonReader::Mode::reply, "").read(trim_json(json), into, Field{{}, {}, into});
}

}  // namespace shoal::management
