// JSON text into structs with the SDK's codec, compared with nlohmann-json.
#include "codec_laws.hpp"
#include "json_oracle.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  try {
    if (const auto value = decoded(json, input, UnknownFields::skip)) encode(json, *value);
  } catch (const EncodeError&) {
    require(!decoded(json, input, UnknownFields::refuse), "only a message can have NaN or infinity");
    return;
  }
  const std::string_view disagreement = disagreement_with_nlohmann(input);
  require(disagreement.empty(), disagreement);
  const auto value = check_codec(json, input);
  if (!value) return;
  const auto other = decoded(msgpack, encode(msgpack, *value), UnknownFields::refuse);
  require(other && encode(json, *other) == encode(json, *value), "MessagePack carries what JSON can say");
}

}  // namespace shoal::fuzz
