#pragma once
// Converts the content of a shoal::Any between JSON and MessagePack. A JSON value survives the round trip, so
// it can be kept in a state or a row.

#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/detail/any_value.hpp"
#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_number.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/msgpack_timestamp.hpp"
#include "shoal/detail/time_spellings.hpp"

namespace shoal::detail {

// Requires: `scalar` is valid JSON.
inline bool is_json_number(std::string_view scalar) { return scalar.back() >= '0' && scalar.back() <= '9'; }

// Whether the shortest text of a JSON real's double has the same digits as the real itself.
inline bool survives_as_double(const Token& real) {
  const auto digits_of = [](std::string_view number) {
    const DecimalParts parts(number);
    std::string digits = std::string(parts.whole).append(parts.fraction);
    digits.erase(digits.find_last_not_of('0') + 1);
    return digits.erase(0, digits.find_first_not_of('0'));
  };
  const double magnitude = std::fabs(real.real);
  if (magnitude >= 0x1p53) return false;  // it would be written as an integer with other digits
  if (real.text.ends_with('0') && has_nine_decimals(real)) return false;  // the zeros mark it as seconds
  char shortest[32];
  const char* end = std::to_chars(shortest, shortest + sizeof(shortest), magnitude).ptr;
  return digits_of({shortest, end}) == digits_of(real.text);
}

// A real such as 1772600767.0 may be a time in seconds. As an integer, it would count the unit of its field.
inline bool must_stay_real(const Token& real) {
  const double magnitude = std::fabs(real.real);
  return is_exact_integer(real) && magnitude >= usual_seconds_min && magnitude < usual_seconds_max;
}

template <class MsgpackWriter>
void write_json_scalar(std::string_view json, MsgpackWriter& out) {
  if (json == "null") return out.null();
  if (json == "true" || json == "false") return out.boolean(json == "true");
  if (json.front() == '"') {
    std::string text;
    if (append_unescaped(json.substr(1, json.size() - 2), text)) return out.text(text);
  } else {
    const Token token = token_of_number(json);
    if (token.kind == Token::Kind::natural) return out.natural(token.number);
    if (token.kind == Token::Kind::negative) return out.integer(static_cast<std::int64_t>(token.number));
    if (survives_as_double(token))
      return must_stay_real(token) ? out.float64(token.real) : out.real(token.real);
  }
  out.extension(json_extension, json);
}

// `write_scalar` is called like `write_json_scalar`. Requires: `json` is from `any_of_json`.
template <class MsgpackWriter, class WriteScalar>
void write_json_as_msgpack(std::string_view json, MsgpackWriter& out, const WriteScalar& write_scalar) {
  const bool is_object = json.front() == '{';
  if (!is_object && json.front() != '[') return write_scalar(json, out);
  const char* const end = &json.back();
  // An object's keys and values alternate, and one byte separates each from the next.
  const auto for_each_child = [&](const auto& visit) {
    for (const char* at = json.data() + 1; at < end;) {
      const char* const after = JsonGrammar(end).value(at, depth_max).end;
      visit(std::string_view(at, after));
      at = after + 1;
    }
  };
  std::size_t count = 0;
  for_each_child([&count](std::string_view) { ++count; });
  is_object ? out.begin_object(count / 2) : out.begin_array(count);
  for_each_child([&](std::string_view child) { write_json_as_msgpack(child, out, write_scalar); });
}

inline std::optional<std::string_view> json_in_extension(const Token& token) {
  if (token.kind != Token::Kind::extension || !token.text.starts_with(json_extension)) return std::nullopt;
  const std::string_view json = token.text.substr(1);
  const char* const end = json.data() + json.size();
  return JsonGrammar(end).scalar(json.data()) == end ? std::optional(json) : std::nullopt;
}

// Returns the JSON text of a real that was read from such text.
inline std::string signed_text(const Token& real) {
  return std::string(std::signbit(real.real) ? "-" : "").append(real.text);
}

// A timestamp becomes ISO 8601 text. Binary data and other extensions become arrays of their bytes.
inline void write_binary_as_json(const Token& token, JsonWriter& json) {
  if (const auto scalar = json_in_extension(token)) return json.encoded(*scalar);
  constexpr TickLength nanosecond{1, ns_per_second};
  const auto time = token.kind == Token::Kind::extension ? instant_of_timestamp(token.text) : std::nullopt;
  if (const auto ticks = time ? ticks_of(*time, nanosecond) : std::nullopt)
    return write_time(*ticks, nanosecond, json);
  json.begin_array(token.text.size());
  for (const char byte : token.text) json.natural(static_cast<unsigned char>(byte));
  json.end_array();
}

template <class MsgpackParser>
void write_msgpack_as_json(MsgpackParser& in, JsonWriter& json);

// A key that is another scalar becomes the string of its JSON text.
template <class MsgpackParser>
void write_msgpack_key_as_json(MsgpackParser& in, JsonWriter& json) {
  const std::string_view bytes = in.skip();
  const Token token = MsgpackParser(bytes).next();
  if (token.kind == Token::Kind::text) return json.entry(token.text);
  if (token.kind == Token::Kind::array || token.kind == Token::Kind::object)
    throw EncodeError("JSON cannot represent a map key that is an array or a map");
  MsgpackParser key(bytes);
  Buffer text;
  JsonWriter of_key(text, Unwritable::replace);
  write_msgpack_as_json(key, of_key);
  text.view().starts_with('"') ? json.encoded_entry(text.view()) : json.entry(text.view());
}

// Requires: the parser's next value is valid.
template <class MsgpackParser>
void write_msgpack_as_json(MsgpackParser& in, JsonWriter& json) {
  const Token token = in.next();
  switch (token.kind) {
    case Token::Kind::null:
      return json.null();
    case Token::Kind::boolean:
      return json.boolean(token.number != 0);
    case Token::Kind::negative:
      return json.integer(static_cast<std::int64_t>(token.number));
    case Token::Kind::natural:
      return json.natural(token.number);
    case Token::Kind::real:
      if (!token.text.empty()) return json.encoded(signed_text(token));
      if (!must_stay_real(token)) return json.real(token.real);
      return json.encoded(std::to_string(static_cast<std::int64_t>(token.real)) + ".0");
    case Token::Kind::text:
      return json.text(token.text);
    case Token::Kind::bytes:
    case Token::Kind::extension:
      return write_binary_as_json(token, json);
    case Token::Kind::array:
      json.begin_array(token.number);
      for (std::uint64_t left = token.number; left > 0; --left) write_msgpack_as_json(in, json);
      return json.end_array();
    case Token::Kind::object:
      json.begin_object(token.number);
      for (std::uint64_t left = token.number; left > 0; --left) {
        write_msgpack_key_as_json(in, json);
        write_msgpack_as_json(in, json);
      }
      return json.end_object();
  }
}

}  // namespace shoal::detail
