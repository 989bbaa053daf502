#pragma once
// The keywords of a JSON Schema that describe a value's structure. All others are ignored, so the rules may
// accept an invalid value, but do not reject a valid one.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "codecs/document.hpp"

namespace shoal::registry {

// One subschema. A null pointer to a rule allows every value.
struct JsonRule {
  bool allows_type_of(const codecs::Node& value) const;
  const JsonRule* rule_of(std::string_view member) const;
  bool describes_children() const { return !properties.empty() || additional != nullptr || items != nullptr; }

  std::uint32_t types = UINT32_MAX;                   // a bit for each of JSON Schema's types
  std::optional<std::set<std::string_view>> symbols;  // the strings of `enum`
  std::set<std::string_view> required;
  std::map<std::string_view, const JsonRule*> properties;
  const JsonRule* additional = nullptr;
  const JsonRule* items = nullptr;
  std::vector<const JsonRule*> branches;  // of `anyOf` or `oneOf`, or the target of `$ref`
};

class JsonRules {
 public:
  // Requires: the schema outlives this object.
  explicit JsonRules(const codecs::Node& schema);

  const JsonRule& root() const { return rules_.at(&schema_); }
  // Returns null if the pointer leaves the schema, or passes through a subschema with its own base URI.
  const codecs::Node* resolve(std::string_view pointer) const;

 private:
  const JsonRule* rule_for(const codecs::Node* subschema);
  void fill(const codecs::Node& subschema, JsonRule& rule);

  const codecs::Node& schema_;
  std::map<const codecs::Node*, JsonRule> rules_;
  std::vector<const codecs::Node*> unfilled_;
};

}  // namespace shoal::registry
