#pragma once
// A schema as the registry's REST API represents it, and its compiled form.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "codecs/schema.hpp"
#include "shoal/fields.hpp"

namespace shoal::registry {

// Registries differ in whether they omit an empty field or write null.
struct SchemaDocument {
  struct Reference {
    std::string name;
    std::string subject;
    std::int64_t version = 0;  // -1 is the latest
    SHOAL_FIELDS(Reference, name, subject, version)
  };
  struct Rule {
    std::optional<std::string> type;
    std::optional<bool> disabled;
    SHOAL_FIELDS(Rule, type, disabled)
  };
  struct RuleSet {
    std::optional<std::vector<Rule>> domain, encoding;
    SHOAL_FIELDS(RuleSet, (domain, "domainRules"), (encoding, "encodingRules"))
  };

  // True if Confluent's serializers would encrypt fields or the whole value.
  bool requires_encryption() const;

  std::string schema;
  std::optional<std::string> type{};  // AVRO if absent, PROTOBUF or JSON
  std::optional<std::uint32_t> id{};
  std::optional<std::vector<Reference>> references{};
  std::optional<RuleSet> rules{};
  std::optional<std::string> subject{};  // it begins with its context, such as ":.prod:", if it has one
  SHOAL_FIELDS(SchemaDocument, schema, (type, "schemaType"), id, references, (rules, "ruleSet"), subject)
};

struct RegisteredSchema {
  // Throws SchemaError.
  RegisteredSchema(const SchemaDocument& document, std::span<const SchemaReference> references);

  std::shared_ptr<const Schema> compiled;
  bool has_indexes = false;    // Protobuf's message indexes follow the schema id
  std::size_t text_bytes = 0;  // including the references
};

}  // namespace shoal::registry
