#include "host/engine/turns/emit_converter.hpp"

#include <algorithm>

#include "shoal/base/bytes.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::engine {

namespace {

using modules::Conversion;

Result<void> take_conversion(const modules::FormatWriter& writer, const Conversion& done,
                             shoal_bytes& bytes) {
  if (!done.is_ok()) {
    return error(
        done.outcome == Conversion::Outcome::wait ? ErrorCode::unavailable : ErrorCode::invalid_argument,
        "format {} cannot write the {}: {}", writer.format()->name,
        writer.options().part == SHOAL_RECORD_KEY ? "key" : "value", done.reason);
  }
  // An empty result must not become a tombstone.
  bytes = to_bytes(done.bytes.empty() ? std::string_view("") : done.bytes);
  return success();
}

}  // namespace

EmitConverter::Part& EmitConverter::part_of(const modules::FormatWriter& writer) {
  const auto found = std::ranges::find(parts_, &writer, &Part::writer);
  return found != parts_.end() ? *found : parts_.emplace_back(writer);
}

// A key is text, and only the format knows whether 42 stands for a string or a number. An object is first
// tried as such, because a format that validates nothing would accept it as a string.
Conversion EmitConverter::encode_key(Part& part, std::string_view key) {
  if (!detail::is_utf8(key)) return {Conversion::Outcome::invalid, "it is not UTF-8"};
  const auto encode = [&](std::string_view json) {
    return part.converter.encode(*part.writer, SHOAL_CODEC_JSON, json);
  };
  quoted_key_.clear();
  detail::JsonWriter(quoted_key_, detail::Unwritable::refuse).text(key);
  const bool is_object = key.starts_with('{');
  const bool is_number = key.find_first_of("-0123456789") == 0;
  std::string_view first = quoted_key_.view();
  std::string_view second = key;
  if (is_object || (is_number && part.takes_numbers)) std::swap(first, second);
  Conversion done = encode(first);
  if (done.outcome != Conversion::Outcome::invalid) return done;
  done = encode(second);
  if (done.outcome == Conversion::Outcome::invalid) return encode(first);  // for its reason
  part.takes_numbers = part.takes_numbers || (is_number && done.is_ok());
  return done;
}

Result<void> EmitConverter::convert(const SinkFormat& format, shoal_codec codec, OutboxRecord& record) {
  if (!format.is_open) return error(ErrorCode::unavailable, "its format is not open yet: see 'shoal why'");
  if (!is_null(record.key) && format.key) {
    SHOAL_TRYV(
        take_conversion(*format.key, encode_key(part_of(*format.key), to_view(record.key)), record.key));
  } else if (!is_null(record.key)) {
    const auto key = kafka::encode_key(format.built_in_key, to_view(record.key), built_in_key_);
    if (!key) {
      return error(ErrorCode::invalid_argument, "the key is not {}, which the sink's key_format requires",
                   describe(format.built_in_key));
    }
    record.key = to_bytes(*key);
  }
  if (is_null(record.value) || !format.value) return success();
  if (codec != SHOAL_CODEC_JSON && codec != SHOAL_CODEC_MSGPACK) {
    return error(
        ErrorCode::invalid_argument,
        "format {} needs the value's codec: emit it with the codec shoal::json or shoal::msgpack, or "
        "rebuild the module if its SDK is older than the host",
        format.value->format()->name);
  }
  const std::string_view value = to_view(record.value);
  return take_conversion(*format.value, part_of(*format.value).converter.encode(*format.value, codec, value),
                         record.value);
}

}  // namespace shoal::engine
