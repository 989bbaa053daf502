#include "host/features/rehearsal/observation.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "host/api/body_codec.hpp"
#include "host/api/json_text.hpp"

namespace shoal::rehearsal {

namespace {

using Json = nlohmann::json;

constexpr std::size_t example_bytes_max = 1'000;
constexpr std::size_t member_names_max = 32;
constexpr std::size_t member_name_bytes_max = 64;

std::optional<Json> parse_as(const std::string& bytes, shoal_codec codec) {
  const Result<std::string> text = management::to_json(bytes, codec);
  if (!text || !management::check_json(text.value())) return std::nullopt;
  return Json::parse(text.value(), nullptr, false);
}

shoal_codec codec_of(const Encoded& value) {
  if (value.codec != unknown_codec) return value.codec;
  for (const shoal_codec codec : {SHOAL_CODEC_JSON, SHOAL_CODEC_MSGPACK}) {
    if (const auto json = parse_as(value.bytes, codec); json && json->is_structured()) return codec;
  }
  return SHOAL_CODEC_BYTES;
}

Json json_of(const Encoded& value) {
  std::optional<Json> json = parse_as(value.bytes, codec_of(value));
  if (!json) json = parse_as(value.bytes, SHOAL_CODEC_BYTES);
  return std::move(json).value_or(Json());
}

// A consumer notices another encoding even if all fields are equal.
Json json_of(const Effect& effect) {
  Json json = Json::object();
  for (const auto& [name, value] : effect) {
    if (name.empty()) return json_of(value);
    json[name] = json_of(value);
    if (codec_of(value) == SHOAL_CODEC_MSGPACK) json["encoding"] = "msgpack";
  }
  return json;
}

std::string shown(const Json* json) {
  const auto dump = [](const Json& one) { return one.dump(-1, ' ', false, Json::error_handler_t::replace); };
  if (json == nullptr) return "";
  const std::string text = dump(*json);
  return text.size() <= example_bytes_max ? text : dump(text.substr(0, example_bytes_max) + "...");
}

const Json* element_of(const Json& array, std::size_t index) {
  return index < array.size() ? &array[index] : nullptr;
}

struct JsonWalk {
  void compare(const std::string& field, const std::string& owner, const Json* left, const Json* right) {
    const bool has_both = left != nullptr && right != nullptr;
    if (has_both && *left == *right) return;
    if (has_both && left->is_array() && right->is_array())
      return compare_elements(field + "[]", *left, *right);
    if (has_both && left->is_object() && right->is_object()) return compare_members(field, *left, *right);
    if (seen.insert(field).second)
      found.push_back({field, has_both ? field : owner, shown(left), shown(right)});
  }

  void compare_elements(const std::string& field, const Json& left, const Json& right) {
    for (std::size_t index = 0; index < std::max(left.size(), right.size()); ++index)
      compare(field, field, element_of(left, index), element_of(right, index));
  }

  void compare_members(const std::string& field, const Json& left, const Json& right) {
    for (auto one = left.begin(); one != left.end(); ++one) {
      const Json* other = right.contains(one.key()) ? &right[one.key()] : nullptr;
      if (other == nullptr || *other != *one) compare(name_of(field, one.key()), field, &*one, other);
    }
    for (auto one = right.begin(); one != right.end(); ++one) {
      if (!left.contains(one.key())) compare(name_of(field, one.key()), field, nullptr, &*one);
    }
  }

  std::string name_of(const std::string& field, const std::string& member) const {
    std::set<std::string>& names = members[field];
    if (names.size() < member_names_max && member.size() <= member_name_bytes_max) names.insert(member);
    return field + "." + (names.contains(member) ? member : "*");
  }

  std::map<std::string, std::set<std::string>>& members;
  std::set<std::string> seen{};
  std::vector<FieldDifference> found{};
};

Json json_of(const std::vector<Effect>& effects) {
  Json all = Json::array();
  for (const Effect& effect : effects) all.push_back(json_of(effect));
  return all;
}

}  // namespace

std::string example_of(const Encoded& value) {
  const Json json = json_of(value);
  return shown(&json);
}

std::vector<FieldDifference> FieldComparer::compare(const Observation& left, const Observation& right) {
  JsonWalk walk{members_};
  for (const auto& [name, effects] : left) {
    const auto other = right.find(name);
    if (other != right.end() && other->second == effects) continue;
    walk.compare_elements(name, json_of(effects), other == right.end() ? Json() : json_of(other->second));
  }
  for (const auto& [name, effects] : right) {
    if (!left.contains(name)) walk.compare_elements(name, Json(), json_of(effects));
  }
  return std::move(walk.found);
}

}  // namespace shoal::rehearsal
