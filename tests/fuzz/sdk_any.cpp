// JSON and MessagePack into a shoal::Any, and from there into the other codec.
#include "codec_laws.hpp"
#include "shoal/any.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::fuzz {

namespace {

std::optional<Any> any_in(const Codec& codec, std::string_view input) {
  try {
    return decode<Any>(codec, input);
  } catch (const DecodeError&) {
    return std::nullopt;
  }
}

}  // namespace

void run(std::string_view input) {
  if (const std::optional<Any> read = any_in(json, input)) {
    // Unlike `is_json`, an Any accepts lone surrogates.
    require(!is_json(input) || is_json(encode(json, *read)), "JSON stays JSON");
    const std::string packed = encode(msgpack, *read);
    const std::string again = encode(json, decode<Any>(msgpack, packed));
    require(encode(msgpack, decode<Any>(json, again)) == packed, "JSON survives MessagePack");
  }
  const std::optional<Any> read = any_in(msgpack, input);
  if (!read) return;
  require(encode(msgpack, *read) == input, "MessagePack is kept as it is");
  try {
    require(any_in(json, encode(json, *read)).has_value(), "what is written as JSON can be read");
  } catch (const EncodeError&) {
    return;
  }
}

}  // namespace shoal::fuzz
