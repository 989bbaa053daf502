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

  // Takes the names of all fields in the order of an id's parts, such as "shop/id". Throws SchemaError.
  void set_id_order(std::string_view names);

  bool empty() const { return fields_.empty(); }
  // Appends JSON to `out`, and overwrites `scratch`. Throws EncodeError unless the id has one part per field,
  // or if there are several and their order is not set: the id may come from a key with another order.
  void write_record(std::string_view id, std::string& scratch, Buffer& out) const;

 private:
  struct Field {
    std::string name;
    bool is_text;
  };

  std::string joined_names() const;

  std::vector<Field> fields_;
  bool has_id_order_ = false;
};

}  // namespace shoal::registry
