#pragma once
// KeyFields turns an entity id into the record that a key's schema needs, such as `acme/17` into
// {"shop":"acme","id":17}. This is the inverse of how a source reads a key. Threads may share the object.

#include <string>
#include <string_view>
#include <vector>

#include "codecs/schema.hpp"

namespace shoal::registry {

class KeyFields {
 public:
  KeyFields() = default;
  // The result is empty unless the schema is a record.
  KeyFields(const Schema& schema, std::span<const int> indexes);

  bool empty() const { return fields_.empty(); }
  // Appends JSON to `out`, and overwrites `scratch`. Throws EncodeError unless the id has one part per field.
  void write_record(std::string_view id, std::string& scratch, Buffer& out) const;

 private:
  struct Field {
    std::string name;
    bool is_text;
  };

  std::vector<Field> fields_;
};

}  // namespace shoal::registry
