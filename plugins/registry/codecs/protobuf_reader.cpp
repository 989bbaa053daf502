// Converts Protobuf's binary encoding to a codec. A field may occur anywhere in its message, and repeatedly:
// lists are concatenated, messages are merged, and otherwise the last value counts. So the reader first
// indexes the occurrences in a message, and then writes each field once.

#include <algorithm>
#include <bit>
#include <charconv>

#include "protobuf_types.hpp"

namespace shoal::registry::codecs {
namespace {

// This bounds each of the workspace's stacks, and so their memory, to 72 MiB in total. An occurrence takes at
// least two bytes of input, so only a value above 2 MiB can have too many.
constexpr std::size_t open_fields_max = std::size_t{1} << 20;
constexpr const char* too_many_fields = "a message has more than a million fields and unpacked elements";

bool is_unsigned64(ProtoKind kind) { return kind == ProtoKind::uint64 || kind == ProtoKind::fixed64; }

// Returns the value of an integer, an enum or a boolean. An unsigned 64-bit integer wraps around.
[[gnu::always_inline]] inline std::int64_t integer_of(ProtoKind kind, std::uint64_t bits) {
  using enum ProtoKind;
  if (kind == int32 || kind == sfixed32 || kind == enumeration) return static_cast<std::int32_t>(bits);
  if (kind == uint32) return static_cast<std::uint32_t>(bits);
  if (kind == sint32) return from_zigzag(static_cast<std::uint32_t>(bits));
  if (kind == sint64) return from_zigzag(bits);
  return static_cast<std::int64_t>(kind == boolean && bits != 0 ? 1 : bits);
}

template <class Output>
class ProtoReader {
 public:
  ProtoReader(std::string_view bytes, Workspace& workspace, Buffer& out)
      : in_(bytes),
        out_(out, in_, workspace),
        occurrences_(workspace.occurrences),
        chains_(workspace.chains),
        entries_(workspace.entries),
        text_(workspace.text) {
    // The first occurrence stands for absent fields: it is both zero and empty.
    occurrences_.assign({{bytes.data(), 0}, {bytes.data(), bytes.size()}});
    chains_.clear();
    entries_.clear();
  }

  void read_all(const ProtoMessage& type) {
    message(type, {1, 1});
    out_.finish();
  }

 private:
  // Pushes a chain for each field, and then one for each oneof, whose `first` is 1 + the index of the field
  // that is set. Returns the position of the first one.
  std::size_t index(const ProtoMessage& type, Chain parts, WireCursor::Step& step) {
    const std::size_t base = chains_.size();
    const std::size_t end = base + type.fields.size() + type.oneof_count;
    if (end > open_fields_max) in_.fail(too_many_fields);
    chains_.resize(end);
    for (std::uint32_t part = parts.first;; part = occurrences_[part].next) {
      in_.seek(occurrences_[part].bytes());
      index_part(type.fields, chains_.data() + base, step);
      if (part == parts.last) return base;
    }
  }

  void index_part(std::span<const ProtoField> fields, Chain* chains, WireCursor::Step& step) {
    while (in_.bytes_left() > 0) {
      step.name = nullptr;
      const std::uint64_t tag = in_.varint();
      const std::size_t position = position_of(fields, tag >> 3);
      if (position == fields.size()) {
        skip(tag, 0);
        continue;
      }
      const ProtoField& field = fields[position];
      step.name = &field.name.text;
      const Occurrence found = take(tag, 0);
      // A field with another wire type counts as unknown, but every list of numbers may be packed.
      const auto wire_type = static_cast<WireType>(tag & 7);
      if (wire_type != field.wire_type &&
          !(wire_type == WireType::delimited && field.is_list() && field.is_number()))
        continue;
      if (field.oneof) {
        std::uint32_t& chosen = chains[fields.size() + *field.oneof].first;
        if (chosen != 0 && chosen != position + 1) chains[chosen - 1] = {};
        chosen = static_cast<std::uint32_t>(position + 1);
      }
      const auto added = static_cast<std::uint32_t>(occurrences_.size());
      if (added == open_fields_max) in_.fail(too_many_fields);
      Occurrence& stored = occurrences_.emplace_back();
      stored.data = found.data;
      stored.value = found.value;
      Chain& chain = chains[position];
      (chain.first == 0 ? chain.first : occurrences_[chain.last].next) = added;
      chain.last = added;
    }
    step.name = nullptr;
  }

  // Returns fields.size() for an unknown number.
  [[gnu::always_inline]] static std::size_t position_of(std::span<const ProtoField> fields,
                                                        std::uint64_t number) {
    if (number - 1 < fields.size() && fields[number - 1].number == number) return number - 1;
    const auto found = std::ranges::lower_bound(fields, number, {}, &ProtoField::number);
    if (found == fields.end() || found->number != number) return fields.size();
    return static_cast<std::size_t>(found - fields.begin());
  }

  // Consumes the value that follows `tag`, inside `depth` groups.
  [[gnu::always_inline]] Occurrence take(std::uint64_t tag, unsigned depth) {
    const auto wire_type = static_cast<WireType>(tag & 7);
    if (wire_type == WireType::varint) return {.value = in_.varint()};
    if (wire_type == WireType::fixed64) return {.value = in_.fixed<std::uint64_t>()};
    if (wire_type == WireType::fixed32) return {.value = in_.fixed<std::uint32_t>()};
    const std::string_view bytes =
        wire_type == WireType::delimited ? in_.take(in_.varint()) : take_group(tag, depth);
    return {bytes.data(), bytes.size()};
  }

  [[gnu::noinline]] void skip(std::uint64_t tag, unsigned depth) {
    if (tag >> 3 == 0 || tag > UINT32_MAX) in_.fail("invalid field number");
    take(tag, depth);
  }

  [[gnu::noinline]] std::string_view take_group(std::uint64_t start_tag, unsigned depth) {
    if (static_cast<WireType>(start_tag & 7) != WireType::group_start) in_.fail("invalid wire type");
    if (depth == detail::depth_max) in_.fail("groups nest deeper than 32 levels");
    const std::string_view content = in_.rest();
    while (true) {
      const std::size_t size = content.size() - in_.bytes_left();
      const std::uint64_t tag = in_.varint();
      if (tag == start_tag + 1) return content.substr(0, size);
      skip(tag, depth + 1);
    }
  }

  [[gnu::noinline]] void message(const ProtoMessage& type, Chain parts) {
    const std::size_t occurrence_count = occurrences_.size();
    WireCursor::Step hidden{};  // the fields of the other forms are not part of a path
    WireCursor::Step& step = type.form == MessageForm::object ? in_.enter() : hidden;
    const std::size_t base = index(type, parts, step);
    if (type.form == MessageForm::object) {
      auto object = out_.begin_object();
      std::size_t position = base;
      for (const ProtoField& field : type.fields) {
        const Chain chain = chains_[position++];
        if (chain.first == 0 && field.is_omitted_if_absent()) continue;
        ++object.count;
        step.name = &field.name.text;
        out_.key(field.name);
        value(field, chain);
      }
      in_.leave();
      out_.end(object);
    } else {
      well_known(type, base);
    }
    chains_.resize(base);
    occurrences_.resize(occurrence_count);
  }

  [[gnu::noinline]] void well_known(const ProtoMessage& type, std::size_t base) {
    const auto last = [&](std::size_t position) { return occurrences_[chains_[base + position].last]; };
    if (type.form == MessageForm::timestamp)
      return timestamp({static_cast<std::int64_t>(last(0).value), static_cast<std::int32_t>(last(1).value)});
    if (type.form == MessageForm::decimal) {
      out_.text(in_.decimal(last(0).bytes(), static_cast<std::int32_t>(last(2).value), text_));
      return out_.require_capacity();
    }
    std::size_t position = type.fields.size() - 1;
    while (position > 0 && chains_[base + position].first == 0) --position;
    if (position == 0 && type.form == MessageForm::any_value) return out_.null();
    value(type.fields[position], chains_[base + position]);
  }

  // Nanoseconds since 1970 do not fit into 64 bits, so the fraction is formatted separately.
  void timestamp(detail::Instant time) {
    constexpr std::size_t whole_size = std::string_view("1970-01-01T00:00:00").size();
    // Some producers write a negative fraction for times before 1970.
    const std::int64_t carry = detail::floor_divide(time.ns, detail::ns_per_second);
    const detail::IsoTimeText whole(std::clamp(time.seconds, INT64_MIN / 2, INT64_MAX / 2) + carry, {});
    if (whole.view().empty()) in_.fail("the timestamp is not between the years 0 and 9999");
    if (time.ns == 0) return out_.text(whole.view());
    const detail::IsoTimeText fraction(time.ns, {.per_second = detail::ns_per_second});
    out_.text(text_.assign(whole.view().substr(0, whole_size)).append(fraction.view().substr(whole_size)));
  }

  [[gnu::always_inline]] void value(const ProtoField& field, Chain chain) {
    if (field.cardinality >= Cardinality::repeated)
      return field.is_list() ? list(field, chain) : map(field, chain);
    if (field.message != nullptr) return message(*field.message, chain);
    scalar(field, chain.first == 0 ? field.default_value : occurrences_[chain.last]);
  }

  [[gnu::always_inline]] void scalar(const ProtoField& field, const Occurrence& found) {
    if (field.kind == ProtoKind::int32 || field.kind == ProtoKind::int64)
      return out_.integer(integer_of(field.kind, found.value));
    if (field.kind == ProtoKind::string) {
      out_.require_capacity(found.value);
      return out_.text(found.bytes());
    }
    if (field.kind == ProtoKind::real64) return out_.real(std::bit_cast<double>(found.value));
    other_scalar(field, found);
  }

  [[gnu::noinline]] void other_scalar(const ProtoField& field, const Occurrence& found) {
    if (field.kind == ProtoKind::bytes) return out_.bytes(found.bytes());
    if (field.kind == ProtoKind::boolean) return out_.boolean(found.value != 0);
    if (field.kind == ProtoKind::real32)
      return out_.real(std::bit_cast<float>(static_cast<std::uint32_t>(found.value)));
    if (is_unsigned64(field.kind)) return out_.natural(found.value);
    const std::int64_t number = integer_of(field.kind, found.value);
    if (field.enumeration == nullptr) return out_.integer(number);
    const auto known = field.enumeration->names.find(static_cast<std::int32_t>(number));
    out_.text(known == field.enumeration->names.end() ? digits_of(number) : known->second);
    out_.require_capacity();
  }

  [[gnu::noinline]] void list(const ProtoField& field, Chain chain) {
    WireCursor::Step& step = in_.enter();
    auto array = out_.begin_array();
    const auto begin_element = [&] {
      out_.require_capacity();
      step.ordinal = ++array.count;
    };
    for (std::uint32_t at = chain.first; at != 0; at = occurrences_[at].next) {
      if (field.is_number() && occurrences_[at].data != nullptr) {
        for (in_.seek(occurrences_[at].bytes()); in_.bytes_left() > 0;) {
          begin_element();
          scalar(field, take(static_cast<std::uint64_t>(field.wire_type), 0));
        }
      } else {
        begin_element();
        field.message != nullptr ? message(*field.message, {at, at}) : scalar(field, occurrences_[at]);
      }
    }
    in_.leave();
    out_.end(array);
  }

  // Sorts the entries, because only the last one with a key counts.
  [[gnu::noinline]] void map(const ProtoField& field, Chain chain) {
    const ProtoKind key_kind = field.message->fields[0].kind;
    WireCursor::Step& step = in_.enter();
    const std::size_t first = entries_.size();
    for (std::uint32_t at = chain.first; at != 0; at = occurrences_[at].next) {
      const std::size_t base = index(*field.message, {at, at}, step);
      const Occurrence& key = occurrences_[chains_[base].last];
      MapEntry& entry = entries_.emplace_back(MapEntry{{}, at, chains_[base + 1]});
      if (key_kind == ProtoKind::string) {
        entry.key.second = key.bytes();
      } else {
        entry.key.first = static_cast<std::uint64_t>(integer_of(key_kind, key.value));
      }
      chains_.resize(base);
    }
    std::ranges::sort(std::span(entries_).subspan(first), {},
                      [](const MapEntry& entry) { return std::pair(entry.key, entry.position); });
    auto object = out_.begin_object();
    for (std::size_t i = first; i < entries_.size(); ++i) {
      if (i + 1 < entries_.size() && entries_[i + 1].key == entries_[i].key) continue;
      step.ordinal = ++object.count;
      out_.require_capacity(entries_[i].key.second.size());
      out_.map_key(key_text(key_kind, entries_[i]));
      value(field.message->fields[1], entries_[i].value);
    }
    entries_.resize(first);
    in_.leave();
    out_.end(object);
  }

  std::string_view key_text(ProtoKind kind, const MapEntry& entry) {
    const auto [number, text] = entry.key;
    if (kind == ProtoKind::string) return text;
    if (kind == ProtoKind::boolean) return number != 0 ? "true" : "false";
    return is_unsigned64(kind) ? digits_of(number) : digits_of(static_cast<std::int64_t>(number));
  }

  template <class Integer>
  std::string_view digits_of(Integer number) {
    return {digits_, std::to_chars(digits_, std::end(digits_), number).ptr};
  }

  WireCursor in_;
  Output out_;
  std::vector<Occurrence>& occurrences_;
  std::vector<Chain>& chains_;
  std::vector<MapEntry>& entries_;
  std::string& text_;
  char digits_[24];
};

}  // namespace

void read_protobuf(const ProtoMessage& type, const Payload& payload, Workspace& workspace, Buffer& out) {
  if (payload.codec == SHOAL_CODEC_JSON)
    return ProtoReader<JsonOutput>(payload.bytes, workspace, out).read_all(type);
  ProtoReader<MsgpackOutput>(payload.bytes, workspace, out).read_all(type);
}

}  // namespace shoal::registry::codecs
