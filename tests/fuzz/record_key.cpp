// The keys of Kafka records, on their way to entity ids.
#include <string>

#include "host/kafka/json_key.hpp"
#include "host/kafka/key_format.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  std::string id;
  if (kafka::id_of_json_key(input, id)) require(id.size() <= 3 * input.size(), "an id is bounded by its key");
  for (const auto format : {kafka::KeyFormat::int32, kafka::KeyFormat::int64, kafka::KeyFormat::uuid}) {
    kafka::KeyBuffer first{};
    kafka::KeyBuffer second{};
    const bool is_uuid = format == kafka::KeyFormat::uuid;
    if (const auto text = decode_key(format, input, first))
      require(encode_key(format, *text, second) == (is_uuid ? *text : input), "an id gives its key back");
    if (const auto key = encode_key(format, input, first))
      require(decode_key(format, *key, second) == (is_uuid ? *key : input), "a key gives its id back");
  }
}

}  // namespace shoal::fuzz
