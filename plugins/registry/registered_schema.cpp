#include "registered_schema.hpp"

#include <algorithm>

#include "json_schema.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::registry {

bool SchemaDocument::requires_encryption() const {
  const auto encrypts = [](const std::optional<std::vector<Rule>>& list) {
    return list && std::ranges::any_of(*list, [](const Rule& rule) {
             return rule.type.value_or("").starts_with("ENCRYPT") && !rule.disabled.value_or(false);
           });
  };
  return rules && (encrypts(rules->domain) || encrypts(rules->encoding));
}

RegisteredSchema::RegisteredSchema(const SchemaDocument& document,
                                   std::span<const SchemaReference> references)
    : text_bytes(document.schema.size()) {
  for (const SchemaReference& reference : references) text_bytes += reference.text.size();
  if (!document.type || document.type == "AVRO") {
    compiled = compile_avro(document.schema, references);
  } else if (document.type == "PROTOBUF") {
    compiled = compile_protobuf(document.schema, references);
    has_indexes = true;
  } else if (document.type == "JSON") {
    compiled = compile_json_schema(document.schema);
  } else {
    throw SchemaError("its type is " + detail::printable(*document.type, 64) +
                      ", not AVRO, PROTOBUF or JSON");
  }
}

}  // namespace shoal::registry
