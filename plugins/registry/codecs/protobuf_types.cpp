#include "protobuf_types.hpp"

#include <algorithm>
#include <bit>

#include "protobuf_files.hpp"

namespace shoal::registry::codecs {
namespace {

WireType wire_type_of(ProtoKind kind) {
  using enum ProtoKind;
  if (kind == real64 || kind == fixed64 || kind == sfixed64) return WireType::fixed64;
  if (kind == real32 || kind == fixed32 || kind == sfixed32) return WireType::fixed32;
  if (kind == string || kind == bytes || kind == message) return WireType::delimited;
  return kind == group ? WireType::group_start : WireType::varint;
}

// A schema may declare anything under a well-known name, so the fields must match too.
MessageForm form_of(const pb::Descriptor& type) {
  std::string fields;
  for (int i = 0; i < type.field_count(); ++i) {
    const pb::FieldDescriptor& field = *type.field(i);
    if (field.number() != i + 1) return MessageForm::object;
    fields.append(i == 0 ? "" : " ")
        .append(field.is_map()                    ? "map"
                : field.is_repeated()             ? "list"
                : field.message_type() != nullptr ? field.message_type()->full_name()
                                                  : field.type_name());
  }
  if (type.full_name() == "confluent.type.Decimal" && fields == "bytes uint32 int32")
    return MessageForm::decimal;
  const std::string& name = type.name();
  if (type.full_name() != "google.protobuf." + name) return MessageForm::object;
  if (name == "Timestamp" && fields == "int64 int32") return MessageForm::timestamp;
  if (name == "Value" && fields == "enum double string bool google.protobuf.Struct google.protobuf.ListValue")
    return MessageForm::any_value;
  const bool wraps_scalar =
      name.ends_with("Value") && type.field_count() == 1 && type.field(0)->message_type() == nullptr;
  if (wraps_scalar || (name == "Struct" && fields == "map") || (name == "ListValue" && fields == "list"))
    return MessageForm::wrapper;
  return MessageForm::object;
}

class ProtoTableBuilder {
 public:
  ProtoTableBuilder(const ProtoFiles& files, ProtoTypes& types) : files_(files), types_(types) {}

  void build() {
    for (int i = 0; i < files_.root().message_type_count(); ++i)
      add_indexed(*files_.root().message_type(i), types_.top_level);
    while (!pending_.empty()) {
      const pb::Descriptor& type = *pending_.back();
      pending_.pop_back();
      fill(type, types_.messages.at(type.full_name()));
    }
  }

 private:
  std::string_view retain(const std::string& text) { return types_.strings.emplace_back(text); }

  const ProtoMessage* message_for(const pb::Descriptor& type) {
    const auto [place, is_new] = types_.messages.try_emplace(type.full_name());
    if (is_new) pending_.push_back(&type);
    return &place->second;
  }

  void add_indexed(const pb::Descriptor& type, std::vector<const ProtoMessage*>& messages) {
    if (!files_.is_implied(type)) messages.push_back(message_for(type));
  }

  const ProtoEnum* enum_for(const pb::EnumDescriptor& type) {
    const auto [place, is_new] = types_.enums.try_emplace(type.full_name());
    for (int i = 0; is_new && i < type.value_count(); ++i) {
      const std::string_view name = retain(type.value(i)->name());
      place->second.names.emplace(type.value(i)->number(), name);
      place->second.numbers.emplace(name, type.value(i)->number());
    }
    return &place->second;
  }

  void fill(const pb::Descriptor& type, ProtoMessage& message) {
    message.name = type.full_name();
    message.form = form_of(type);
    message.oneof_count = static_cast<std::size_t>(type.oneof_decl_count());
    for (int i = 0; i < type.field_count(); ++i) message.fields.push_back(field_for(*type.field(i)));
    std::ranges::sort(message.fields, {}, &ProtoField::number);
    for (std::uint32_t i = 0; i < message.fields.size(); ++i)
      message.index.emplace(message.fields[i].name.text, i);
    for (int i = 0; i < type.nested_type_count(); ++i) add_indexed(*type.nested_type(i), message.nested);
  }

  ProtoField field_for(const pb::FieldDescriptor& source) {
    const auto kind = static_cast<ProtoKind>(source.type());
    ProtoField field{.name = FieldName(retain(source.name())),
                     .number = static_cast<std::uint32_t>(source.number()),
                     .kind = kind,
                     .wire_type = wire_type_of(kind),
                     .cardinality = cardinality_of(source)};
    if (source.containing_oneof() != nullptr) field.oneof = source.containing_oneof()->index();
    if (source.enum_type() != nullptr) field.enumeration = enum_for(*source.enum_type());
    if (source.message_type() != nullptr) {
      field.message = message_for(*source.message_type());
    } else if (field.is_number()) {
      const std::uint64_t bits = default_bits(source);
      const bool is_zigzag = kind == ProtoKind::sint32 || kind == ProtoKind::sint64;
      field.default_value.value = is_zigzag ? to_zigzag(static_cast<std::int64_t>(bits)) : bits;
    } else {
      const std::string_view text = retain(source.default_value_string());
      field.default_value = {text.data(), text.size()};
    }
    return field;
  }

  Cardinality cardinality_of(const pb::FieldDescriptor& field) const {
    const bool is_proto3 = files_.is_proto3(field.file());
    if (field.is_map()) return Cardinality::map;
    if (field.is_repeated()) {
      const bool prefers_packed = field.options().has_packed() ? field.options().packed() : is_proto3;
      return prefers_packed && field.is_packable() ? Cardinality::packed : Cardinality::repeated;
    }
    if (field.is_required()) return Cardinality::required;
    if (field.containing_oneof() != nullptr || field.message_type() != nullptr) return Cardinality::optional;
    if (field.has_default_value()) return Cardinality::defaulted;
    return is_proto3 ? Cardinality::implicit : Cardinality::optional;
  }

  static std::uint64_t default_bits(const pb::FieldDescriptor& field) {
    switch (field.cpp_type()) {
      case pb::FieldDescriptor::CPPTYPE_INT32:
        return static_cast<std::uint64_t>(field.default_value_int32());
      case pb::FieldDescriptor::CPPTYPE_INT64:
        return static_cast<std::uint64_t>(field.default_value_int64());
      case pb::FieldDescriptor::CPPTYPE_UINT32:
        return field.default_value_uint32();
      case pb::FieldDescriptor::CPPTYPE_UINT64:
        return field.default_value_uint64();
      case pb::FieldDescriptor::CPPTYPE_DOUBLE:
        return std::bit_cast<std::uint64_t>(field.default_value_double());
      case pb::FieldDescriptor::CPPTYPE_FLOAT:
        return std::bit_cast<std::uint32_t>(field.default_value_float());
      case pb::FieldDescriptor::CPPTYPE_BOOL:
        return field.default_value_bool() ? 1 : 0;
      default:
        return static_cast<std::uint64_t>(field.default_value_enum()->number());
    }
  }

  const ProtoFiles& files_;
  ProtoTypes& types_;
  std::vector<const pb::Descriptor*> pending_;  // a chain of messages may be too long for recursion
};

}  // namespace

ProtoTypes::ProtoTypes(std::string_view text, std::span<const SchemaReference> references) {
  const ProtoFiles files(text, references);
  ProtoTableBuilder(files, *this).build();
}

}  // namespace shoal::registry::codecs
