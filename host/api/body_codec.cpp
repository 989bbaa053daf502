#include "host/api/body_codec.hpp"

#include <sodium.h>

#include <cstdint>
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

// Requires: the depth is bounded.
void pack(const Document& value, detail::MsgpackWriter& out) {
  if (value.is_null()) return out.null();
  if (value.is_boolean()) return out.boolean(value.get<bool>());
  if (value.is_number_unsigned()) return out.natural(value.get<std::uint64_t>());
  if (value.is_number_integer()) return out.integer(value.get<std::int64_t>());
  // From 2^53 on, the number may have been rounded, so the module must not take it for an exact integer.
  if (value.is_number_float()) return out.float64(value.get<double>());
  if (value.is_string()) return out.text(value.get_ref<const std::string&>());
  value.is_object() ? out.begin_object(value.size()) : out.begin_array(value.size());
  for (auto child = value.begin(); child != value.end(); ++child) {
    if (value.is_object()) out.key(child.key());
    pack(*child, out);
  }
}

// The parser bounds the depth, and throws DecodeError.
Document unpack(detail::MsgpackParser& in) {
  using Kind = detail::Token::Kind;
  const detail::Token token = in.next();
  if (token.kind == Kind::null) return nullptr;
  if (token.kind == Kind::boolean) return token.number != 0;
  if (token.kind == Kind::natural) return token.number;
  if (token.kind == Kind::negative) return static_cast<std::int64_t>(token.number);
  if (token.kind == Kind::real) return token.real;
  if (token.kind == Kind::text && detail::is_utf8(token.text)) return token.text;
  if (token.kind == Kind::text || token.kind == Kind::bytes) return base64_object(token.text);
  if (token.kind == Kind::extension) {
    Document shown = base64_object(token.text.substr(1));
    shown["type"] = static_cast<std::int8_t>(token.text.front());
    return shown;
  }
  Document container = token.kind == Kind::array ? Document::array() : Document::object();
  detail::ReadCursor::Step& step = in.enter();
  for (step.ordinal = 1; step.ordinal <= token.number; ++step.ordinal) {
    if (token.kind == Kind::array) {
      container.push_back(unpack(in));
      continue;
    }
    const std::string key(in.key());
    if (!detail::is_utf8(key)) in.fail("a map key is not UTF-8");
    const std::string_view name = detail::utf8_prefix(key, shown_key_bytes_max);
    step.name = &name;
    container[key] = unpack(in);
    step.name = nullptr;
  }
  in.leave();
  return container;
}

Result<std::string> json_of_message_pack(std::string_view body) {
  try {
    detail::MsgpackParser in(body);
    const Document value = unpack(in);
    in.finish();
    return value.dump();
  } catch (const DecodeError& failure) {
    return error(ErrorCode::failed, "the MessagePack body cannot be converted to JSON: {}", failure.what());
  }
}

std::string json_of_bytes(std::string_view body) {
  if (detail::printable(body, body.size()) == body) return Document(body).dump();
  return base64_object(body).dump();
}

}  // namespace

Result<std::string> transcode(std::string_view json, shoal_codec to) {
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
      pack(Document::parse(json), writer);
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

Result<std::string> to_json(std::string_view body, shoal_codec from) {
  if (from == SHOAL_CODEC_BYTES) return json_of_bytes(body);
  if (body.empty()) return std::string("null");
  if (from == SHOAL_CODEC_MSGPACK) return json_of_message_pack(body);
  if (from != SHOAL_CODEC_JSON) return error(ErrorCode::failed, "the body has the unknown codec {}", from);
  if (!check_json(body, SIZE_MAX)) return error(ErrorCode::failed, "the body is not one JSON value in UTF-8");
  return std::string(body);
}

}  // namespace shoal::management
