// Converts a codec's value to Avro's binary encoding.

#include <charconv>
#include <utility>

#include "avro_types.hpp"
#include "logical_types.hpp"
#include "shape_writer.hpp"
#include "shoal/detail/time_spellings.hpp"

namespace shoal::registry::codecs {
namespace {

// True if `key` selects the branch, as in the SDK's encoding of a std::variant, or in Avro's JSON encoding.
bool names_branch(std::string_view key, const AvroType& branch) {
  if (key == branch.name || key == short_name(branch.name)) return true;
  const auto is_between = [&](AvroKind first, AvroKind last) {
    return branch.kind >= first && branch.kind <= last;
  };
  if (key == "integer" || key == "duration")
    return is_between(AvroKind::int32, AvroKind::int64) || branch.counts_span();
  if (key == "number") return is_between(AvroKind::real64, AvroKind::real32);
  if (key == "time") return is_between(AvroKind::timestamp, AvroKind::zoned_date);
  if (key == "string")
    return branch.kind == AvroKind::enumeration || is_between(AvroKind::decimal, AvroKind::bytes);
  return key == "object" && branch.kind == AvroKind::map;
}

class AvroWriter : Encoder {
 public:
  using Encoder::Encoder;

  void write_all(const AvroType& type) {
    workspace_.rejections.resize(1);
    workspace_.first_rejections.assign(1 + root_.descendant_count, 0);
    if (!(type.omits_size_as_root() ? content(type, root_) : write(type, root_))) throw_failure();
    check_size();
  }

 private:
  static constexpr Node null_node{};

  bool write(const AvroType& type, const Node& value) {
    // Defaults can contain defaults, and may write nothing, so neither input nor output bounds their number.
    if (is_in_default_ && ++default_count_ > workspace_.bytes_max)
      refuse("the defaults have too many values");
    switch (type.kind) {
      case AvroKind::null:
        return expect(value, Node::Kind::null, "expected null");
      case AvroKind::boolean:
        return put_boolean(value);
      case AvroKind::int32:
        return integer<std::int32_t>(value);
      case AvroKind::int64:
        return integer<std::int64_t>(value);
      case AvroKind::real32:
        return put_real<float>(value);
      case AvroKind::real64:
        return put_real<double>(value);
      case AvroKind::string:
        return string(value);
      case AvroKind::enumeration:
        return symbol(type, value);
      case AvroKind::timestamp:
      case AvroKind::local_timestamp:
      case AvroKind::date:
      case AvroKind::time_of_day:
      case AvroKind::elapsed:
        return time(type, value);
      case AvroKind::zoned_date:
        return zoned_date(value);
      case AvroKind::variable_decimal:
        return value.kind == Node::Kind::object ? record(type, value) : variable_decimal(value);
      case AvroKind::record:
        return record(type, value);
      case AvroKind::array:
        return expect(value, Node::Kind::array, "expected an array") && block(type, value);
      case AvroKind::map:
        return expect(value, Node::Kind::object, "expected an object") && block(type, value);
      case AvroKind::choice:
        return choice(type, value);
      default:
        return binary(type, value);
    }
  }

  void put_count(std::size_t count) { put_varint(count << 1); }
  void put_sized(std::string_view bytes) {
    put_count(bytes.size());
    out_.append(bytes);
  }

  template <class Integer>
  bool integer(const Node& value) {
    Integer number = 0;
    if (!read_integer(value, number)) return false;
    put_varint(to_zigzag(number));
    return true;
  }

  bool string(const Node& value) {
    if (!read_text(value)) return false;
    put_sized(value.text);
    return true;
  }

  bool symbol(const AvroType& type, const Node& value) {
    if (!expect(value, Node::Kind::text, "expected a string, or an enum with SHOAL_ENUM")) return false;
    const auto found = type.index.find(value.text);
    if (found == type.index.end()) return reject("the schema's enum has no such symbol");
    put_count(found->second);
    return true;
  }

  bool time(const AvroType& type, const Node& value) {
    const bool is_narrow = type.name == "int";
    if (value.is_integer() || (type.counts_span() && !value.is_text()))
      return is_narrow ? integer<std::int32_t>(value) : integer<std::int64_t>(value);
    std::optional<detail::Instant> instant;
    if (type.counts_span()) {
      instant = detail::DurationParser::parse(value.text);
      if (!instant) return reject("expected an integer, or a duration such as PT1M30S or 00:01:30");
    } else if (!read_time(value, instant.emplace())) {
      return false;
    }
    const std::optional<std::int64_t> ticks = detail::ticks_of(*instant, type.tick);
    if (!ticks || (is_narrow && !std::in_range<std::int32_t>(*ticks)))
      return reject("the time is out of the field's range");
    put_varint(to_zigzag(*ticks));
    return true;
  }

  bool zoned_date(const Node& value) {
    if (!read_text(value)) return false;
    workspace_.text.assign(date_without_zone(value.text.substr(0, value.text.find('T')))) += 'Z';
    put_sized(workspace_.text);
    return true;
  }

  bool variable_decimal(const Node& value) {
    ParsedDecimal parsed;
    if (!read_decimal(value, std::nullopt, parsed)) return false;
    put_varint(to_zigzag(parsed.scale));
    put_sized(workspace_.text);
    return true;
  }

  bool block(const AvroType& type, const Node& value) {
    if (value.child_count > 0) put_count(value.child_count);
    const bool fits = each_child(value, [&](const Node& child) {
      return (type.kind == AvroKind::array || string({{.kind = Node::Kind::text, .text = child.key}})) &&
             write(*type.element, child);
    });
    put_count(0);
    return fits;
  }

  bool record(const AvroType& type, const Node& value) {
    const std::size_t base = workspace_.members.size();
    bool fits = match_members(value, type.index);
    for (std::size_t i = 0; fits && i < type.fields.size(); ++i)
      fits = within({&type.fields[i].name.text, 0},
                    [&] { return member(type.fields[i], workspace_.members[base + i]); });
    workspace_.members.resize(base);
    return fits;
  }

  static bool is_nullable(const AvroType& type) {
    return (type.branches.empty() ? type : *type.branches[type.branch_order.front()]).kind == AvroKind::null;
  }

  // An empty std::optional counts as missing, unless the field can be null.
  bool member(const AvroField& field, const Node* value) {
    if (value != nullptr && (!value->is_null() || is_nullable(*field.type)))
      return write(*field.type, *value);
    if (field.default_value == nullptr) {
      return is_nullable(*field.type) ? write(*field.type, null_node)
                                      : reject("the field has no value, and the schema has no default");
    }
    const bool was_in_default = std::exchange(is_in_default_, true);
    const bool fits = write(*field.type, *field.default_value);
    is_in_default_ = was_in_default;
    if (fits) return true;
    forget_failure();
    return reject("the field has no value, and the schema's default is invalid");
  }

  bool choice(const AvroType& type, const Node& value) {
    // A default belongs to the first branch that it fits.
    const auto first_of = [&](const Node& node, auto is_candidate) {
      for (std::uint32_t i = 0; i < type.branches.size(); ++i) {
        const std::uint32_t index = is_in_default_ ? i : type.branch_order[i];
        if (is_candidate(*type.branches[index]) && try_branch(type, index, node)) return true;
      }
      return false;
    };
    const bool is_object = value.kind == Node::Kind::object && !is_in_default_;
    const auto is_complete = [&](const AvroType& branch) {
      return branch.kind == AvroKind::record && branch.fields.size() == value.child_count;
    };
    if (is_object && first_of(value, is_complete)) return true;
    if (first_of(value,
                 [&](const AvroType& branch) { return (branch.kind == AvroKind::null) == value.is_null(); }))
      return true;
    if (is_object && value.child_count == 1) {
      const Node& inner = *value.begin();
      const auto is_named = [&](const AvroType& branch) { return names_branch(inner.key, branch); };
      if (within({&inner.key, 0}, [&] { return first_of(inner, is_named); })) return true;
    }
    return reject("the value fits no branch of the union");
  }

  // Remembers which branches an array or object does not fit. Nested unions would take exponential time
  // without that.
  bool try_branch(const AvroType& type, std::uint32_t index, const Node& value) {
    const AvroType& branch = *type.branches[index];
    std::vector<Rejection>& rejections = workspace_.rejections;
    std::uint32_t* first = nullptr;
    if (!is_in_default_ && value.descendant_count > value.child_count) {
      first = &workspace_.first_rejections[static_cast<std::size_t>(&value - &root_)];
      for (std::uint32_t at = *first; at != 0; at = rejections[at].next) {
        if (rejections[at].branch == &branch) return false;
      }
    }
    const std::size_t start = out_.size();
    put_count(index);
    if (write(branch, value)) {
      forget_failure();
      return true;
    }
    truncate(start);
    if (first != nullptr)
      rejections.push_back({&branch, std::exchange(*first, static_cast<std::uint32_t>(rejections.size()))});
    return false;
  }

  bool binary(const AvroType& type, const Node& value) {
    const std::size_t start = out_.size();
    if (!content(type, value)) return false;
    const std::size_t end = out_.size();
    if (type.size)
      return end - start == *type.size || reject("the size differs from the schema's fixed size");
    put_count(end - start);
    rotate({start, end});
    return true;
  }

  // Writes a type that is based on `bytes` or `fixed`, without its size.
  bool content(const AvroType& type, const Node& value) {
    if (is_in_default_) return default_bytes(value);
    if (type.kind == AvroKind::uuid) return uuid(value);
    if (type.kind == AvroKind::duration) return duration(value);
    if (type.kind != AvroKind::bytes) return decimal(type, value);
    std::string_view bytes;
    if (!read_bytes(value, bytes)) return false;
    out_.append(bytes);
    return true;
  }

  // In a default, each byte is a code point from 0 to 255.
  bool default_bytes(const Node& value) {
    if (!read_text(value)) return false;
    for (std::size_t i = 0; i < value.text.size(); ++i) {
      const auto lead = static_cast<unsigned char>(value.text[i]);
      if (lead > 0xC3) return reject("a character is not a byte");
      out_.append(static_cast<char>(lead < 0x80 ? lead : lead << 6 | (value.text[++i] & 0x3F)));
    }
    return true;
  }

  bool decimal(const AvroType& type, const Node& value) {
    const bool has_own_scale = type.kind == AvroKind::big_decimal;
    ParsedDecimal parsed;
    if (!read_decimal(value, has_own_scale ? std::nullopt : std::optional(type.scale), parsed)) return false;
    std::string& unscaled = workspace_.text;
    if (has_own_scale) {
      put_sized(unscaled);
      put_varint(to_zigzag(parsed.scale));
      return true;
    }
    if (parsed.precision > type.precision)
      return reject("the decimal has more digits than the schema's precision");
    if (type.size > workspace_.bytes_max) refuse(too_large);
    if (type.size > unscaled.size())
      unscaled.insert(0, *type.size - unscaled.size(), (unscaled.front() & 0x80) != 0 ? '\xFF' : '\0');
    out_.append(unscaled);
    return true;
  }

  bool uuid(const Node& value) {
    bool fits = value.is_text() && value.text.size() == 36;
    for (std::size_t i = 0; fits && i < value.text.size(); i += 2) {
      if (i == 8 || i == 13 || i == 18 || i == 23) fits = value.text[i++] == '-';
      const char* const pair = value.text.data() + i;
      std::uint8_t byte = 0;
      fits = fits && std::from_chars(pair, pair + 2, byte, 16).ptr == pair + 2;
      put_fixed(byte);
    }
    return fits || reject("expected a UUID, such as 123e4567-e89b-12d3-a456-426614174000");
  }

  bool duration(const Node& value) {
    for (const std::string_view& name : avro_duration_parts) {
      const Node* const part = value.child_count == 3 ? value.find(name) : nullptr;
      if (part == nullptr) return reject("expected an object with the fields months, days and milliseconds");
      std::uint32_t count = 0;
      if (!within({&name, 0}, [&] { return read_integer(*part, count); })) return false;
      put_fixed(count);
    }
    return true;
  }

  bool is_in_default_ = false;
  std::size_t default_count_ = 0;
};

}  // namespace

void write_avro(const AvroType& type, const Payload& payload, Workspace& workspace, Buffer& out) {
  AvroWriter(payload, workspace, out).write_all(type);
}

}  // namespace shoal::registry::codecs
