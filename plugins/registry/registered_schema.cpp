#include "registered_schema.hpp"

#include <algorithm>

#include "json_schema.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::registry {
namespace {

bool is_bytes_schema(std::string text) {
  std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
  return text == R"("bytes")" || text == R"({"type":"bytes"})";
}

}  // namespace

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
    if (is_bytes_schema(document.schema)) layout = Layout::bare_bytes;
  } else if (document.type == "PROTOBUF") {
    compiled = compile_protobuf(document.schema, references);
    layout = Layout::indexed;
  } else if (document.type == "JSON") {
    compiled = compile_json_schema(document.schema);
  } else {
    throw SchemaError("its type is " + detail::printable(*document.type, 64) +
                      ", not AVRO, PROTOBUF or JSON");
  }
}

}  // namespace shoal::registry
