// Converts a codec's value to Protobuf's binary encoding. Like Google's libraries, it writes fields in the
// order of their numbers and omits zeros, so a key goes to the same partition as theirs.

#include <utility>

#include "protobuf_types.hpp"
#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_number.hpp"

namespace shoal::registry::codecs {
namespace {

// Interprets a map key, or the digits of an enum's unknown number. Any other text remains text.
Node literal_of(std::string_view text) {
  if (text == "true" || text == "false")
    return {{.kind = Node::Kind::boolean, .number = text == "true" ? 1U : 0U}};
  const char* const end = text.data() + text.size();
  if (!text.empty() && detail::JsonGrammar(end).number(text.data()) == end)
    return {detail::token_of_number(text)};
  return {{.kind = Node::Kind::text, .text = text}};
}

class ProtoWriter : Encoder {
 public:
  using Encoder::Encoder;

  void write_all(const ProtoMessage& type) {
    if (!message(type, root_)) throw_failure();
    check_size();
  }

 private:
  bool message(const ProtoMessage& type, const Node& value) {
    switch (type.form) {
      case MessageForm::wrapper:
        return write(type.fields[0], value);
      case MessageForm::any_value:
        return any_value(type, value);
      case MessageForm::timestamp:
        return timestamp(type, value);
      case MessageForm::decimal:
        return decimal(type, value);
      default:
        return object(type, value);
    }
  }

  bool object(const ProtoMessage& type, const Node& value) {
    std::vector<const Node*>& members = workspace_.members;
    const std::size_t base = members.size();
    bool fits = match_members(value, type.index);
    const std::size_t oneofs = members.size();
    members.resize(oneofs + type.oneof_count);
    for (std::size_t i = 0; fits && i < type.fields.size(); ++i) {
      const ProtoField& field = type.fields[i];
      const Node* const member = members[base + i];
      fits = within({&field.name.text, 0}, [&] {
        if (member == nullptr || member->is_null())
          return field.cardinality != Cardinality::required || reject("the required field has no value");
        if (field.oneof && std::exchange(members[oneofs + *field.oneof], member) != nullptr)
          return reject("another field of the same oneof has a value too; make each of them a std::optional");
        return write(field, *member);
      });
    }
    members.resize(base);
    return fits;
  }

  bool write(const ProtoField& field, const Node& value) {
    if (field.cardinality == Cardinality::map) return map(field, value);
    if (field.is_list()) return list(field, value);
    const std::size_t start = out_.size();
    put_tag(field, field.wire_type);
    const std::size_t content = out_.size();
    if (!single(field, value)) return false;
    // Zero, false and an empty string are the values whose encodings consist of zero bytes.
    if (field.cardinality == Cardinality::implicit &&
        out_.view().find_first_not_of('\0', content) == std::string_view::npos)
      truncate(start);
    return true;
  }

  bool list(const ProtoField& field, const Node& value) {
    if (!expect(value, Node::Kind::array, "expected an array")) return false;
    if (field.cardinality == Cardinality::repeated || value.child_count == 0)
      return each_child(value, [&](const Node& element) { return tagged(field, element); });
    put_tag(field, WireType::delimited);
    return delimited(
        [&] { return each_child(value, [&](const Node& element) { return single(field, element); }); });
  }

  bool map(const ProtoField& field, const Node& value) {
    if (!expect(value, Node::Kind::object, "expected an object")) return false;
    const std::vector<ProtoField>& parts = field.message->fields;
    return each_child(value, [&](const Node& entry) {
      const Node key =
          parts[0].is_number() ? literal_of(entry.key) : Node{{.kind = Node::Kind::text, .text = entry.key}};
      put_tag(field, WireType::delimited);
      return delimited([&] { return tagged(parts[0], key) && tagged(parts[1], entry); });
    });
  }

  bool tagged(const ProtoField& field, const Node& value) {
    put_tag(field, field.wire_type);
    return single(field, value);
  }

  bool single(const ProtoField& field, const Node& value) {
    std::string_view bytes = value.text;
    switch (field.kind) {
      case ProtoKind::real64:
        return put_real<double>(value);
      case ProtoKind::real32:
        return put_real<float>(value);
      case ProtoKind::boolean:
        return put_boolean(value);
      case ProtoKind::int32:
      case ProtoKind::sint32:
      case ProtoKind::sfixed32:
        return integer<std::int32_t>(field, value);
      case ProtoKind::int64:
      case ProtoKind::sint64:
      case ProtoKind::sfixed64:
        return integer<std::int64_t>(field, value);
      case ProtoKind::uint32:
      case ProtoKind::fixed32:
        return integer<std::uint32_t>(field, value);
      case ProtoKind::uint64:
      case ProtoKind::fixed64:
        return integer<std::uint64_t>(field, value);
      case ProtoKind::enumeration:
        return enumerator(field, value);
      case ProtoKind::message:
        return delimited([&] { return message(*field.message, value); });
      case ProtoKind::group:
        if (!message(*field.message, value)) return false;
        put_tag(field, WireType::group_end);
        return true;
      default:
        if (!(field.kind == ProtoKind::string ? read_text(value) : read_bytes(value, bytes))) return false;
        put_varint(bytes.size());
        out_.append(bytes);
        return true;
    }
  }

  template <class Integer>
  bool integer(const ProtoField& field, const Node& value) {
    Integer number = 0;
    if (!read_integer(value, number)) return false;
    if (field.kind == ProtoKind::sint32 || field.kind == ProtoKind::sint64) {
      put_varint(to_zigzag(static_cast<std::int64_t>(number)));
    } else if (field.wire_type == WireType::varint) {
      put_varint(static_cast<std::uint64_t>(number));
    } else {
      put_fixed(number);
    }
    return true;
  }

  bool enumerator(const ProtoField& field, const Node& value) {
    if (!expect(value, Node::Kind::text, "expected a string, or an enum with SHOAL_ENUM")) return false;
    const auto known = field.enumeration->numbers.find(value.text);
    if (known == field.enumeration->numbers.end()) {
      const Node number = literal_of(value.text);
      return number.is_integer() ? integer<std::int32_t>(field, number)
                                 : reject("the schema's enum has no such value");
    }
    put_varint(static_cast<std::uint64_t>(known->second));
    return true;
  }

  bool any_value(const ProtoMessage& type, const Node& value) {
    switch (value.kind) {
      case Node::Kind::null:
        put_tag(type.fields[0], WireType::varint);
        put_varint(0);
        return true;
      case Node::Kind::boolean:
        return tagged(type.fields[3], value);
      case Node::Kind::object:
        return tagged(type.fields[4], value);
      case Node::Kind::array:
        return tagged(type.fields[5], value);
      default:
        return tagged(type.fields[value.is_integer() || value.kind == Node::Kind::real ? 1 : 2], value);
    }
  }

  bool timestamp(const ProtoMessage& type, const Node& value) {
    detail::Instant time;
    if (!read_time(value, time)) return false;
    if (detail::IsoTimeText(time.seconds, {}).view().empty())
      return reject("the time is out of the field's range");
    put_unless_zero(type.fields[0], time.seconds);
    put_unless_zero(type.fields[1], time.ns);
    return true;
  }

  bool decimal(const ProtoMessage& type, const Node& value) {
    ParsedDecimal parsed;
    if (!read_decimal(value, std::nullopt, parsed)) return false;
    put_tag(type.fields[0], WireType::delimited);
    put_varint(workspace_.text.size());
    out_.append(workspace_.text);
    put_unless_zero(type.fields[1], parsed.precision);
    put_unless_zero(type.fields[2], parsed.scale);
    return true;
  }

  template <class Content>
  bool delimited(Content content) {
    const std::size_t start = out_.size();
    if (!content()) return false;
    const std::size_t end = out_.size();
    put_varint(end - start);
    rotate({start, end});
    return true;
  }

  void put_tag(const ProtoField& field, WireType wire_type) {
    put_varint(field.number << 3 | static_cast<std::uint32_t>(wire_type));
  }

  void put_unless_zero(const ProtoField& field, std::int64_t number) {
    if (number == 0) return;
    put_tag(field, WireType::varint);
    put_varint(static_cast<std::uint64_t>(number));
  }
};

}  // namespace

void write_protobuf(const ProtoMessage& type, const Payload& payload, Workspace& workspace, Buffer& out) {
  ProtoWriter(payload, workspace, out).write_all(type);
}

}  // namespace shoal::registry::codecs
