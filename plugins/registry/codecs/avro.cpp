// The Schema for Avro, and the JSON Schema of its converted values.

#include "avro_types.hpp"
#include "shape_writer.hpp"

namespace shoal::registry::codecs {
namespace {

class AvroShape : ShapeWriter<AvroType> {
 public:
  using ShapeWriter::ShapeWriter;

  void write(const AvroType& root) {
    document([&] { keywords(root); }, [&](const AvroType& named) { define(named); });
  }

 private:
  void keywords(const AvroType& avro) {
    switch (avro.kind) {
      case AvroKind::null:
      case AvroKind::boolean:
        return type(avro.name);
      case AvroKind::int32:
      case AvroKind::int64:
        return type("integer");
      case AvroKind::real32:
      case AvroKind::real64:
        return type("number");
      case AvroKind::timestamp:
      case AvroKind::local_timestamp:
        return type("string", "date-time");
      case AvroKind::date:
      case AvroKind::zoned_date:
        return type("string", "date");
      case AvroKind::array:
        type("array");
        return member("items", [&] { keywords(*avro.element); });
      case AvroKind::map:
        if (avro.has_compound_keys()) return type("array");
        type("object");
        return member("additionalProperties", [&] { keywords(*avro.element); });
      case AvroKind::duration:
        type("object");
        return member("additionalProperties", [&] { type("integer"); });
      case AvroKind::choice:
        return array("anyOf", avro.branches,
                     [&](const AvroType* branch) { object([&] { keywords(*branch); }); });
      case AvroKind::enumeration:
      case AvroKind::record:
        return refer_to(avro);
      default:
        return type("string", avro.is_time_text ? "date-time" : "");
    }
  }

  void define(const AvroType& avro) {
    if (avro.kind == AvroKind::enumeration) {
      type("string");
      return array("enum", avro.symbols, [&](std::string_view symbol) { text(symbol); });
    }
    type("object");
    member("properties", [&] {
      for (const AvroField& field : avro.fields) member(field.name.text, [&] { keywords(*field.type); });
    });
    array("required", avro.fields, [&](const AvroField& field) { text(field.name.text); });
  }
};

class AvroSchema final : public Schema {
 public:
  AvroSchema(std::string_view text, std::span<const SchemaReference> references) {
    for (const SchemaReference& reference : references) {
      try {
        types_.add(reference.text);
        key_types_.add(reference.text);
      } catch (const SchemaError& error) {
        throw SchemaError("reference '" + reference.name + "': " + error.what());
      }
    }
    root_ = &types_.add(text);
    key_root_ = &key_types_.add(text);
  }

  std::string_view decode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    return read_avro(root_of(payload), payload, workspace, out);
  }

  std::string_view describe(const Payload& payload, Buffer& out) const override {
    WireCursor in(payload.bytes);
    const AvroType& type = read_branch(root_of(payload), in);
    describe_avro(type, out);
    return type.name;
  }

  void encode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    write_avro(*root_, payload, workspace, out);
  }

 private:
  const AvroType& root_of(const Payload& payload) const { return payload.is_key ? *key_root_ : *root_; }

  AvroTypes types_{AvroTypes::Part::value};
  AvroTypes key_types_{AvroTypes::Part::key};
  const AvroType* root_;
  const AvroType* key_root_;
};

}  // namespace

void describe_avro(const AvroType& type, Buffer& out) { AvroShape(out).write(type); }

}  // namespace shoal::registry::codecs

namespace shoal::registry {

std::shared_ptr<const Schema> compile_avro(std::string_view text,
                                           std::span<const SchemaReference> references) {
  return std::make_shared<codecs::AvroSchema>(text, references);
}

}  // namespace shoal::registry
