#include "host/api/body_codec.hpp"

#include <sodium.h>

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "host/api/json_text.hpp"
#include "shoal/detail/msgpack_parser.hpp"
#include "shoal/detail/msgpack_writer.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::management {
namespace {

using Document = nlohmann::json;

constexpr std::size_t shown_key_bytes_max = 64;  // in an error message

Document base64_object(std::string_view bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), reinterpret_cast<const unsigned char*>(bytes.data()),
                    bytes.size(), sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();  // the terminator
  Document shown = Document::object();
  shown["base64"] = std::move(text);
  return shown;
}

Result<std::string> bytes_of_base64(const std::string& text) {
  std::string bytes(text.size(), '\0');
  std::size_t size = 0;
  const char* end = nullptr;
  const int status =
      sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                        text.size(), nullptr, &size, &end, sodium_base64_VARIANT_ORIGINAL);
  if (status != 0 || end != text.data() + text.size()) {
    return error(ErrorCode::invalid_argument, "the field \"base64\" must be standard base64 with padding");
  }
  bytes.resize(size);
  return bytes;
}

Result<std::string> bytes_of_json(const Document& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_object() && value.size() == 1 && value.contains("base64") && value["base64"].is_string()) {
    return bytes_of_base64(value["base64"].get<std::string>());
  }
  return error(ErrorCode::invalid_argument,
               "the message takes bytes: give a JSON string, or {\"base64\": \"...\"} for binary data");
}

// Requires: `json` has passed check_json.
void pack(std::string_view json, LongNumbers numbers, detail::MsgpackWriter& writer) {
  const auto write_scalar = [numbers](std::string_view scalar, detail::MsgpackWriter& out) {
    const detail::Token token =
        detail::is_json_number(scalar) ? detail::token_of_number(scalar) : detail::Token{};
    // A real stays a real even without a fraction, so the module never takes a rounded one for an integer.
    if (token.kind == detail::Token::Kind::real &&
        (numbers == LongNumbers::rounded || detail::survives_as_double(token)))
      return out.float64(token.real);
    detail::write_json_scalar(scalar, out);
  };
  detail::write_json_as_msgpack(detail::any_of_json(json).bytes, writer, write_scalar);
}

Document scalar_of(const detail::Token& token) {
  using Kind = detail::Token::Kind;
  if (token.kind == Kind::null) return nullptr;
  if (token.kind == Kind::boolean) return token.number != 0;
  if (token.kind == Kind::natural) return token.number;
  if (token.kind == Kind::negative) return static_cast<std::int64_t>(token.number);
  if (token.kind == Kind::real) return token.real;
  if (token.kind == Kind::text && detail::is_utf8(token.text)) return token.text;
  if (token.kind != Kind::extension) return base64_object(token.text);
  Document shown = base64_object(token.text.substr(1));
  shown["type"] = static_cast<std::int8_t>(token.text.front());
  return shown;
}

// Returns JSON text, with sorted keys. The parser bounds the depth, and throws DecodeError.
std::string unpack(detail::MsgpackParser& in) {
  using Kind = detail::Token::Kind;
  const detail::Token token = in.next();
  if (token.kind == Kind::real && !token.text.empty()) return detail::signed_text(token);
  if (token.kind != Kind::array && token.kind != Kind::object) return scalar_of(token).dump();
  std::string children;
  std::map<std::string, std::string> members;
  detail::ReadCursor::Step& step = in.enter();
  for (step.ordinal = 1; step.ordinal <= token.number; ++step.ordinal) {
    if (token.kind == Kind::array) {
      children += unpack(in) + ',';
      continue;
    }
    const std::string key(in.key());
    if (!detail::is_utf8(key)) in.fail("a map key is not UTF-8");
    const std::string_view name = detail::utf8_prefix(key, shown_key_bytes_max);
    step.name = &name;
    members[key] = unpack(in);
    step.name = nullptr;
  }
  in.leave();
  for (const auto& [key, value] : members) children += Document(key).dump() + ':' + value + ',';
  if (!children.empty()) children.pop_back();
  return token.kind == Kind::array ? '[' + children + ']' : '{' + children + '}';
}

Result<std::string> json_of_message_pack(std::string_view body) {
  try {
    detail::MsgpackParser in(body);
    std::string json = unpack(in);
    in.finish();
    return json;
  } catch (const DecodeError& failure) {
    return error(ErrorCode::failed, "the MessagePack body cannot be converted to JSON: {}", failure.what());
  }
}

std::string json_of_bytes(std::string_view body) {
  return (is_shown_as_string(body) ? Document(body) : base64_object(body)).dump();
}

}  // namespace

Result<std::string> transcode(std::string_view json, shoal_codec to, LongNumbers numbers) {
  if (json.empty()) {
    if (to == SHOAL_CODEC_BYTES) return std::string();
    json = "{}";
  }
  SHOAL_TRYV(check_json(json));
  switch (to) {
    case SHOAL_CODEC_JSON:
      return std::string(json);
    case SHOAL_CODEC_BYTES:
      return bytes_of_json(Document::parse(json));
    case SHOAL_CODEC_MSGPACK: {
      Buffer packed;
      detail::MsgpackWriter writer(packed);
      pack(json, numbers, writer);
      // MessagePack is the only codec whose output can be longer than the JSON input.
      if (packed.size() <= body_bytes_max) return std::string(packed.view());
      return error(
          ErrorCode::invalid_argument,
          "the body is {} bytes as MessagePack, but the limit for a message is 1 MiB: send a smaller message",
          packed.size());
    }
    default:
      return error(ErrorCode::invalid_argument, "the message has the unknown codec {}", to);
  }
}

bool is_shown_as_string(std::string_view bytes) { return detail::printable(bytes, bytes.size()) == bytes; }

Result<std::string> to_json(std::string_view body, shoal_codec from) {
  if (from == SHOAL_CODEC_BYTES) return json_of_bytes(body);
  if (body.empty()) return std::string("null");
  if (from == SHOAL_CODEC_MSGPACK) return json_of_message_pack(body);
  if (from != SHOAL_CODEC_JSON) return error(ErrorCode::failed, "the body has the unknown codec {}", from);
  if (const auto checked = check_json(body, SIZE_MAX); !checked)
    return error(ErrorCode::failed, "the body cannot be read: {}", checked.error().message);
  return std::string(body);
}

}  // namespace shoal::management
