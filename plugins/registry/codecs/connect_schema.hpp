#pragma once
// A ConnectSchema is a schema as Kafka Connect's JsonConverter writes it into each record. Connect's types
// are a subset of Avro's, so it consists of AvroTypes, and an optional type is a union with null. Immutable.

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

#include "avro_types.hpp"

namespace shoal::registry::codecs {

class ConnectSchema {
 public:
  // Throws SchemaError.
  explicit ConnectSchema(std::string_view text);

  std::string_view text() const { return text_; }
  const AvroType& root() const { return *root_; }
  // Empty if the schema has none.
  std::string_view name() const { return name_; }
  // An estimate of the memory that the schema takes.
  std::size_t bytes() const { return 3 * text_.size() + 2 * types_.size() * sizeof(AvroType); }

 private:
  const AvroType& parse(const Node& schema);
  void parse_fields(const Node& schema, AvroType& record);

  std::string text_;
  std::string name_;
  std::deque<std::string> field_names_;
  std::deque<AvroType> types_;
  const AvroType null_{.name = "null"};
  const AvroType* root_;
};

}  // namespace shoal::registry::codecs
