#pragma once
// StoredShapeWriter writes the document of the factory `shoal.stored-shapes/1` (sdk/ABI.md).

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/buffer.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/stored_shape.hpp"

namespace shoal::detail {

class StoredShapeWriter final : public StoredShapeSink {
 public:
  explicit StoredShapeWriter(Buffer& out) : json_(out, Unwritable::replace) {
    json_.begin_object(0);
    put("language", std::string_view("c++"));
    open_array("collections");
  }

  void add(const StoredShape& stored) override {
    json_.begin_object(0);
    put("type", stored.type);
    put("name", stored.name);
    put("kind", stored.kind);
    open_array("key");
    for (const Shape* part : stored.key) json_.natural(index_of(*part));
    json_.end_array();
    put("value", index_of(*stored.value));
    json_.end_object();
  }

  void add_value(const StoredValue& value) override { values_.push_back({value, std::string(value.name)}); }

  void finish() {
    json_.end_array();
    open_array("values");
    for (const KeptValue& kept : values_) write(kept.value, kept.name);
    json_.end_array();
    open_array("shapes");
    // Writing a shape may append further ones.
    for (std::size_t next = 0; next < shapes_.size();) write(*shapes_[next++]);
    json_.end_array();
    json_.end_object();
  }

 private:
  // The name is copied, because it may refer to a temporary.
  struct KeptValue {
    StoredValue value;
    std::string name;
  };

  std::size_t index_of(const Shape& shape) {
    std::size_t index = 0;
    while (index < shapes_.size() && shapes_[index] != &shape) ++index;
    if (index == shapes_.size()) shapes_.push_back(&shape);
    return index;
  }

  void write(const StoredValue& value, std::string_view name) {
    json_.begin_object(0);
    put("type", value.type);
    put("role", value.role);
    put("name", name);
    put("version", value.version);
    put("codec", value.codec);
    put("value", index_of(*value.shape));
    put("writes", value.is_written);
    if (!value.fault.empty()) put("fault", value.fault);
    json_.end_object();
  }

  void write(const Shape& shape) {
    constexpr std::string_view kinds[] = {"any",     "none", "boolean",    "integer", "float", "double",
                                          "string",  "enum", "optional",   "list",    "array", "tuple",
                                          "variant", "time", "dictionary", "object"};
    static_assert(std::size(kinds) == static_cast<std::size_t>(Shape::Kind::object) + 1);
    json_.begin_object(0);
    put("kind", kinds[static_cast<std::size_t>(shape.kind)]);
    put("min", shape.min);
    put("max", shape.max);
    if (shape.unit.seconds != 0)
      put("unit", std::to_string(shape.unit.seconds) + "/" + std::to_string(shape.unit.per_second));
    if (shape.key != nullptr) put("key", index_of(shape.key()));
    if (shape.element != nullptr) put("element", index_of(shape.element()));
    open_array("members");
    for (const ShapeMember& member : shape.members) {
      json_.begin_object(0);
      put("name", member.name);
      put("required", member.is_required);
      member.shape == nullptr ? put("number", member.number) : put("shape", index_of(member.shape()));
      json_.end_object();
    }
    json_.end_array();
    open_array("removed");
    for (const std::string_view name : shape.removed) json_.text(name);
    json_.end_array();
    json_.end_object();
  }

  void open_array(std::string_view key) {
    json_.entry(key);
    json_.begin_array(0);
  }
  template <class T>
  void put(std::string_view key, const T& value) {
    json_.entry(key);
    write_value(value, json_);
  }

  JsonWriter json_;
  std::vector<const Shape*> shapes_;
  std::vector<KeptValue> values_;
};

template <class Library>
[[gnu::cold]] void write_stored_shapes(void (*add_all)(StoredShapeSink&), Buffer& out) {
  StoredShapeWriter writer(out);
  add_all(writer);
  writer.finish();
}

}  // namespace shoal::detail
