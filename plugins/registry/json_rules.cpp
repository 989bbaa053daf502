#include "json_rules.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace shoal::registry {
namespace {

constexpr std::uint32_t json_type_bit(std::string_view name) {
  constexpr std::array<std::string_view, 7> names{"null",   "boolean", "integer", "number",
                                                  "string", "array",   "object"};
  return 1U << (std::ranges::find(names, name) - names.begin());
}

std::uint32_t json_types_of(const codecs::Node& value) {
  using Kind = codecs::Node::Kind;
  if (value.is_null()) return json_type_bit("null");
  if (value.kind == Kind::boolean) return json_type_bit("boolean");
  if (value.kind == Kind::array) return json_type_bit("array");
  if (value.kind == Kind::object) return json_type_bit("object");
  if (!value.is_integer() && value.kind != Kind::real) return json_type_bit("string");
  const bool is_whole = value.is_integer() || std::trunc(value.real) == value.real;
  return json_type_bit("number") | (is_whole ? json_type_bit("integer") : 0);
}

std::set<std::string_view> strings_in(const codecs::Node& list) {
  std::set<std::string_view> strings;
  for (const codecs::Node& element : list) {
    if (element.is_text()) strings.insert(element.text);
  }
  return strings;
}

}  // namespace

bool JsonRule::allows_type_of(const codecs::Node& value) const { return (types & json_types_of(value)) != 0; }

const JsonRule* JsonRule::rule_of(std::string_view member) const {
  const auto found = properties.find(member);
  return found == properties.end() ? additional : found->second;
}

JsonRules::JsonRules(const codecs::Node& schema) : schema_(schema) {
  rule_for(&schema);
  while (!unfilled_.empty()) {
    const codecs::Node* next = unfilled_.back();
    unfilled_.pop_back();
    fill(*next, rules_[next]);
  }
}

const JsonRule* JsonRules::rule_for(const codecs::Node* subschema) {
  if (subschema == nullptr) return nullptr;
  const auto [found, is_new] = rules_.try_emplace(subschema);
  if (is_new) unfilled_.push_back(subschema);
  return &found->second;
}

void JsonRules::fill(const codecs::Node& subschema, JsonRule& rule) {
  if (subschema.kind == codecs::Node::Kind::boolean && subschema.number == 0) rule.types = 0;
  // Before draft 2019-09, the other keywords beside `$ref` have no effect.
  if (const codecs::Node* target = subschema.find("$ref"))
    return rule.branches.push_back(rule_for(resolve(target->text)));
  if (subschema.find("patternProperties") == nullptr)
    rule.additional = rule_for(subschema.find("additionalProperties"));
  if (subschema.find("prefixItems") == nullptr) rule.items = rule_for(subschema.find("items"));
  for (const codecs::Node& keyword : subschema) {
    if (keyword.key == "type") {
      rule.types = json_type_bit(keyword.text);
      for (const codecs::Node& type : keyword) rule.types |= json_type_bit(type.text);
    } else if (keyword.key == "enum") {
      rule.symbols = strings_in(keyword);
    } else if (keyword.key == "required") {
      rule.required = strings_in(keyword);
    } else if (keyword.key == "properties") {
      for (const codecs::Node& property : keyword) rule.properties[property.key] = rule_for(&property);
    } else if (keyword.key == "anyOf" || keyword.key == "oneOf") {
      for (const codecs::Node& branch : keyword) rule.branches.push_back(rule_for(&branch));
    }
  }
}

const codecs::Node* JsonRules::resolve(std::string_view pointer) const {
  if (pointer != "#" && !pointer.starts_with("#/")) return nullptr;
  const codecs::Node* node = &schema_;
  for (pointer.remove_prefix(1); node != nullptr && !pointer.empty();) {
    const std::string_view segment = pointer.substr(0, pointer.find('/', 1));
    pointer.remove_prefix(segment.size());
    node = node->find(segment.substr(1));
    if (node != nullptr && node->find("$id") != nullptr) return nullptr;
  }
  return node;
}

}  // namespace shoal::registry
