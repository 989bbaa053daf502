// The Schema for Protobuf, and the JSON Schema of its converted values.

#include <utility>

#include "protobuf_types.hpp"
#include "shape_writer.hpp"

namespace shoal::registry::codecs {
namespace {

class ProtoShape : ShapeWriter<ProtoMessage> {
 public:
  using ShapeWriter::ShapeWriter;

  void write(const ProtoMessage& root) {
    document([&] { refer_to(root); }, [&](const ProtoMessage& message) { define(message); });
  }

 private:
  void define(const ProtoMessage& message) {
    if (message.form == MessageForm::any_value) return;
    if (message.form == MessageForm::wrapper) return keywords(message.fields[0]);
    if (message.form == MessageForm::timestamp) return type("string", "date-time");
    if (message.form == MessageForm::decimal) return type("string");
    type("object");
    member("properties", [&] {
      for (const ProtoField& field : message.fields) member(field.name.text, [&] { keywords(field); });
    });
    array("required", message.fields, [&](const ProtoField& field) {
      if (field.cardinality != Cardinality::optional) text(field.name.text);
    });
  }

  void keywords(const ProtoField& field) {
    if (field.cardinality == Cardinality::map) {
      type("object");
      member("additionalProperties", [&] { single(field.message->fields[1]); });
    } else if (field.is_list()) {
      type("array");
      member("items", [&] { single(field); });
    } else {
      single(field);
    }
  }

  // An enum is any string, since a value may have a number that the schema does not name.
  void single(const ProtoField& field) {
    if (field.message != nullptr) return refer_to(*field.message);
    if (!field.is_number() || field.enumeration != nullptr) return type("string");
    if (field.kind == ProtoKind::boolean) return type("boolean");
    if (field.kind == ProtoKind::real32 || field.kind == ProtoKind::real64) return type("number");
    type("integer", field.kind == ProtoKind::uint64 || field.kind == ProtoKind::fixed64 ? "uint64" : "");
  }
};

bool find_indexes(std::span<const ProtoMessage* const> messages, std::string_view name,
                  std::vector<int>& path) {
  path.push_back(0);
  for (const ProtoMessage* message : messages) {
    if (message->name == name || find_indexes(message->nested, name, path)) return true;
    ++path.back();
  }
  path.pop_back();
  return false;
}

class ProtoSchema final : public Schema {
 public:
  ProtoSchema(std::string_view text, std::span<const SchemaReference> references) : types_(text, references) {
    if (types_.top_level.empty()) throw SchemaError("the schema has no message");
  }

  std::string_view decode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    const ProtoMessage& type = message_of<DecodeError>(payload);
    read_protobuf(type, payload, workspace, out);
    return type.name;
  }

  std::string_view describe(const Payload& payload, Buffer& out) const override {
    const ProtoMessage& type = message_of<DecodeError>(payload);
    ProtoShape(out).write(type);
    return type.name;
  }

  void encode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    write_protobuf(message_of<EncodeError>(payload), payload, workspace, out);
  }

  std::optional<std::vector<int>> indexes_of(std::string_view name) const override {
    std::vector<int> path;
    if (!find_indexes(types_.top_level, name, path)) return std::nullopt;
    return path;
  }

 private:
  template <class Error>
  const ProtoMessage& message_of(const Payload& payload) const {
    std::span<const ProtoMessage* const> candidates = types_.top_level;
    const ProtoMessage* message = candidates.front();
    for (const int index : payload.indexes) {
      if (index < 0 || std::cmp_greater_equal(index, candidates.size()))
        throw Error("the schema has no message with the index " + std::to_string(index));
      message = candidates[static_cast<std::size_t>(index)];
      candidates = message->nested;
    }
    return *message;
  }

  ProtoTypes types_;
};

}  // namespace
}  // namespace shoal::registry::codecs

namespace shoal::registry {

std::shared_ptr<const Schema> compile_protobuf(std::string_view text,
                                               std::span<const SchemaReference> references) {
  return std::make_shared<codecs::ProtoSchema>(text, references);
}

}  // namespace shoal::registry
