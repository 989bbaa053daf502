// Converts Avro's binary encoding to a codec in a single pass. Every value writes at least one byte, so the
// limit of the output also bounds the time for values that take no input.

#include "avro_types.hpp"
#include "logical_types.hpp"

namespace shoal::registry::codecs {
namespace {

template <class Output>
class AvroReader {
 public:
  AvroReader(const Payload& payload, Workspace& workspace, Buffer& out)
      : in_(payload.bytes), out_(out, in_, workspace), text_(workspace.text), is_key_(payload.is_key) {}

  std::string_view read_all(const AvroType& root) {
    const AvroType& type = read_branch(root, in_);
    if (root.omits_size_as_root()) {
      binary(root, in_.take(in_.bytes_left()));
    } else {
      value(type);
    }
    if (in_.bytes_left() != 0) in_.fail("trailing bytes after the value");
    out_.finish();
    return type.name;
  }

 private:
  // The most frequent types are inlined into the loops, and avoid an indirect jump.
  [[gnu::always_inline]] void value(const AvroType& declared) {
    const AvroType& type = read_branch(declared, in_);
    if (type.kind == AvroKind::int32 || type.kind == AvroKind::int64) return out_.integer(in_.zigzag());
    if (type.kind == AvroKind::string) return out_.text(sized());
    if (type.kind == AvroKind::real64) return out_.real(in_.fixed<double>());
    other_value(type);
  }

  [[gnu::noinline]] void other_value(const AvroType& type) {
    switch (type.kind) {
      case AvroKind::null:
        return out_.null();
      case AvroKind::boolean:
        return out_.boolean(in_.fixed<std::uint8_t>() != 0);
      case AvroKind::real32:
        return out_.real(in_.fixed<float>());
      case AvroKind::enumeration:
        return symbol(type);
      case AvroKind::timestamp:
      case AvroKind::local_timestamp:
      case AvroKind::date:
      case AvroKind::time_of_day:
      case AvroKind::elapsed:
        return time(type);
      case AvroKind::zoned_date:
        return out_.text(date_without_zone(sized()));
      case AvroKind::variable_decimal:
        return variable_decimal();
      case AvroKind::record:
        return record(type);
      case AvroKind::array:
      case AvroKind::map:
        return blocks(type);
      case AvroKind::duration:
        return duration();
      default:
        return binary(type, type.size ? in_.take(*type.size) : sized());
    }
  }

  [[gnu::always_inline]] std::string_view sized() {
    return in_.take(static_cast<std::uint64_t>(in_.zigzag()));
  }

  [[gnu::noinline]] void record(const AvroType& type) {
    WireCursor::Step& step = in_.enter();
    auto object = out_.begin_object();
    object.count = static_cast<std::uint32_t>(type.fields.size());
    for (const AvroField& field : type.fields) {
      step.name = &field.name.text;
      out_.key(field.name);
      value(*field.type);
    }
    in_.leave();
    out_.end(object);
  }

  [[gnu::noinline]] void blocks(const AvroType& type) {
    const bool is_map = type.kind == AvroKind::map;
    WireCursor::Step& step = in_.enter();
    auto container = is_map ? out_.begin_object() : out_.begin_array();
    while (const std::int64_t declared = in_.zigzag()) {
      auto count = static_cast<std::uint64_t>(declared);
      if (declared < 0) {
        count = 0 - count;
        in_.varint();  // the block's size in bytes
      }
      for (; count > 0; --count) {
        out_.require_capacity(count);
        step.ordinal = ++container.count;
        if (is_map) out_.map_key(sized());
        value(*type.element);
      }
    }
    in_.leave();
    out_.end(container);
  }

  void symbol(const AvroType& type) {
    const auto index = static_cast<std::uint64_t>(in_.zigzag());
    if (index >= type.symbols.size()) in_.fail("the enum has no such symbol");
    out_.text(type.symbols[index]);
    out_.require_capacity();
  }

  void time(const AvroType& type) {
    const std::int64_t ticks = in_.zigzag();
    const std::string_view text = format_time(type, ticks, text_);
    const bool has_signed_year = text.front() == '+' || text.front() == '-';
    is_key_&& has_signed_year ? out_.integer(ticks) : out_.text(text);
  }

  void variable_decimal() {
    const auto scale = static_cast<std::int32_t>(in_.zigzag());
    out_.text(in_.decimal(sized(), scale, text_));
    out_.require_capacity();
  }

  void duration() {
    in_.enter();
    auto object = out_.begin_object();
    for (const std::string_view part : avro_duration_parts) {
      ++object.count;
      out_.map_key(part);
      out_.natural(in_.fixed<std::uint32_t>());
    }
    in_.leave();
    out_.end(object);
  }

  void binary(const AvroType& type, std::string_view bytes) {
    if (type.kind == AvroKind::bytes) return out_.bytes(bytes);
    out_.text(type.kind == AvroKind::uuid      ? uuid(bytes)
              : type.kind == AvroKind::decimal ? in_.decimal(bytes, type.scale, text_)
                                               : big_decimal(bytes));
    out_.require_capacity();
  }

  std::string_view big_decimal(std::string_view bytes) {
    const std::string_view rest = in_.rest();
    in_.seek(bytes);
    const std::string_view unscaled = sized();
    const auto scale = static_cast<std::int32_t>(in_.zigzag());
    in_.seek(rest);
    return in_.decimal(unscaled, scale, text_);
  }

  std::string_view uuid(std::string_view bytes) {
    text_.clear();
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      if (i == 4 || i == 6 || i == 8 || i == 10) text_ += '-';
      for (const int shift : {4, 0}) text_ += "0123456789abcdef"[bytes[i] >> shift & 15];
    }
    return text_;
  }

  WireCursor in_;
  Output out_;
  std::string& text_;
  bool is_key_;
};

}  // namespace

std::string_view read_avro(const AvroType& type, const Payload& payload, Workspace& workspace, Buffer& out) {
  if (payload.codec == SHOAL_CODEC_JSON)
    return AvroReader<JsonOutput>(payload, workspace, out).read_all(type);
  return AvroReader<MsgpackOutput>(payload, workspace, out).read_all(type);
}

}  // namespace shoal::registry::codecs
