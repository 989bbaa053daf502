#include "connect_reader.hpp"

#include <type_traits>
#include <utility>

#include "logical_types.hpp"

namespace shoal::registry::codecs {
namespace {

template <class Output>
class ConnectReader {
 public:
  ConnectReader(detail::JsonParser& in, Workspace& workspace, Buffer& out)
      : in_(in), out_(out, in, workspace), text_(workspace.text), bytes_(workspace.bytes) {}

  void read_all(const AvroType* type) {
    value(type);
    out_.finish();
  }

 private:
  using Kind = detail::Token::Kind;
  static constexpr bool writes_json = std::is_same_v<Output, JsonOutput>;

  [[gnu::always_inline]] void value(const AvroType* declared) {
    const AvroType* const type = declared == nullptr ? nullptr : &declared->without_null();
    if constexpr (writes_json) {
      if (type == nullptr || type->kind <= AvroKind::real32 || type->kind == AvroKind::bytes)
        return out_.encoded(in_.skip());
    }
    converted(type);
  }

  [[gnu::noinline]] void converted(const AvroType* type) {
    const char* const start = in_.position();
    const detail::Token token = in_.next();
    if (type == nullptr || token.kind == Kind::null) return copy(token);
    switch (type->kind) {
      case AvroKind::record:
        return expect(token, Kind::object), record(*type);
      case AvroKind::array:
        return expect(token, Kind::array), array(type->element);
      case AvroKind::map:
        return map(*type, token);
      case AvroKind::bytes:
        return out_.bytes(base64(token));
      default:
        const std::optional<std::string_view> text = logical_text(*type, token, start);
        if (!text) return copy(token);
        out_.text(*text);
        out_.require_capacity();
    }
  }

  void copy(const detail::Token& token) {
    switch (token.kind) {
      case Kind::object:
        return object(nullptr);
      case Kind::array:
        return array(nullptr);
      case Kind::boolean:
        return out_.boolean(token.number != 0);
      case Kind::negative:
        return out_.integer(static_cast<std::int64_t>(token.number));
      case Kind::natural:
        return out_.natural(token.number);
      case Kind::real:
        return out_.real(token.real);
      case Kind::text:
        out_.require_capacity(token.text.size());
        return out_.text(token.text);
      default:
        return out_.null();
    }
  }

  // Calls `read_child(step, index)` for each child of the array or object that has just been opened.
  template <class ReadChild>
  void children(Kind kind, typename Output::Container container, ReadChild read_child) {
    detail::ReadCursor::Step& step = in_.enter();
    while (kind == Kind::object ? in_.has_member(0, container.count) : in_.has_element(0, container.count)) {
      step = {nullptr, container.count + 1U, false};
      read_child(step, container.count++);
      out_.require_capacity();
    }
    in_.leave();
    out_.end(container);
  }

  void array(const AvroType* element) {
    children(Kind::array, out_.begin_array(), [&](auto&, std::size_t) { value(element); });
  }

  void object(const AvroType* element) {
    children(Kind::object, out_.begin_object(), [&](auto&, std::size_t) {
      out_.map_key(in_.key());
      value(element);
    });
  }

  // JsonConverter writes all fields in the schema's order, but other producers need not.
  void record(const AvroType& type) {
    children(Kind::object, out_.begin_object(), [&](auto& step, std::size_t index) {
      const std::string_view name = in_.key();
      if (index >= type.fields.size() || !detail::same_text(type.fields[index].name.text, name)) {
        const auto found = type.index.find(name);
        if (found == type.index.end()) return out_.map_key(name), value(nullptr);
        index = found->second;
      }
      const AvroField& field = type.fields[index];
      step.name = &field.name.text;
      out_.key(field.name);
      value(field.type);
    });
  }

  // A map is an array of pairs unless its keys are strings. It remains one if they are not scalars.
  void map(const AvroType& type, const detail::Token& token) {
    if (token.kind == Kind::object) return object(type.element);
    expect(token, Kind::array);
    const bool has_pairs = type.has_compound_keys();
    children(Kind::array, has_pairs ? out_.begin_array() : out_.begin_object(), [&](auto&, std::size_t) {
      const auto require_pair = [&](bool is_pair) {
        if (!is_pair) in_.fail("expected an array with a key and a value");
      };
      require_pair(in_.next().kind == Kind::array && in_.has_element(0, 0));
      in_.enter();
      std::optional<typename Output::Container> pair;
      if (has_pairs) pair.emplace(out_.begin_array()).count = 2;
      has_pairs ? value(type.key) : out_.map_key(key_text(type.key->without_null()));
      require_pair(in_.has_element(0, 1));
      value(type.element);
      require_pair(!in_.has_element(0, 2));
      in_.leave();
      if (pair) out_.end(*pair);
    });
  }

  std::string_view key_text(const AvroType& type) {
    const char* const start = in_.position();
    const detail::Token token = in_.next();
    if (const auto text = logical_text(type, token, start)) return *text;
    if (token.kind == Kind::null || token.kind >= Kind::array) in_.fail("a map's key must be a scalar");
    return token.kind == Kind::text ? token.text : text_since(start);
  }

  // Returns nullopt unless the type is a logical one. The token begins at `start`, or after whitespace.
  std::optional<std::string_view> logical_text(const AvroType& type, const detail::Token& token,
                                               const char* start) {
    switch (type.kind) {
      case AvroKind::timestamp:
      case AvroKind::local_timestamp:
      case AvroKind::date:
      case AvroKind::time_of_day:
      case AvroKind::elapsed:
        return format_time(type, integer<std::int64_t>(token), text_);
      case AvroKind::zoned_date:
        return expect(token, Kind::text), date_without_zone(token.text);
      case AvroKind::decimal:
        // With decimal.format=NUMERIC, it is a number.
        if (token.kind >= Kind::negative && token.kind <= Kind::real) return text_since(start);
        return decimal(base64(token), type.scale);
      case AvroKind::variable_decimal:
        return expect(token, Kind::object), variable_decimal();
      default:
        return std::nullopt;
    }
  }

  std::string_view variable_decimal() {
    std::optional<std::int32_t> scale;
    std::optional<std::string_view> unscaled;
    for (std::uint64_t index = 0; in_.has_member(0, index); ++index) {
      const std::string_view name = in_.key();
      if (name == "scale") {
        scale = integer<std::int32_t>(in_.next());
      } else if (name == "value") {
        unscaled = base64(in_.next());
      } else {
        in_.skip();
      }
    }
    if (!scale || !unscaled) in_.fail("expected an object with the fields scale and value");
    return decimal(*unscaled, *scale);
  }

  std::string_view decimal(std::string_view unscaled, std::int32_t scale) {
    if (unscaled.empty()) in_.fail("the decimal has no bytes");
    return checked_decimal(in_, unscaled, scale, text_);
  }

  std::string_view base64(const detail::Token& token) {
    expect(token, Kind::text);
    if (!parse_base64(token.text, bytes_)) in_.fail("expected bytes in base64");
    return bytes_;
  }

  template <class Integer>
  Integer integer(const detail::Token& token) const {
    const auto number = static_cast<std::int64_t>(token.number);
    if (token.kind != Kind::negative) expect(token, Kind::natural);
    if ((number < 0) != (token.kind == Kind::negative) || !std::in_range<Integer>(number))
      in_.fail("the integer is out of the field's range");
    return static_cast<Integer>(number);
  }

  void expect(const detail::Token& token, Kind kind) const {
    if (token.kind != kind) in_.mismatch(to_string(kind), token.kind);
  }

  std::string_view text_since(const char* start) const {
    return {detail::JsonGrammar(in_.position()).space(start), in_.position()};
  }

  detail::JsonParser& in_;
  Output out_;
  std::string& text_;
  std::string& bytes_;
};

}  // namespace

void read_json_value(detail::JsonParser& in, const AvroType* type, shoal_codec codec, Workspace& workspace,
                     Buffer& out) {
  if (codec == SHOAL_CODEC_JSON) return ConnectReader<JsonOutput>(in, workspace, out).read_all(type);
  ConnectReader<MsgpackOutput>(in, workspace, out).read_all(type);
}

}  // namespace shoal::registry::codecs
