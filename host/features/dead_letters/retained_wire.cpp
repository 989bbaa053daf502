#include "host/features/dead_letters/retained_wire.hpp"

#include <limits>

#include "cluster/codec.hpp"

namespace shoal::control {

namespace {

using cluster::Codec;
using PlacedLetter = std::pair<std::int64_t, kafka::RecordCopy>;

void letter_fields(Codec& codec, PlacedLetter& placed) {
  auto& [offset, letter] = placed;
  codec.number("offset", offset);
  codec.require(offset >= 0 && offset < std::numeric_limits<std::int64_t>::max(), "offset", "is invalid");
  codec.number("timestamp", letter.timestamp_ms);
  codec.optional("key", letter.key);
  codec.optional("value", letter.value);
  codec.list("headers", letter.headers, Codec::any_size, [](Codec& each, auto& header) {
    each.text("header", header.first, Codec::any_size);
    each.optional("header", header.second);
  });
}

void letter_part(Codec& codec, PlacedLetter& placed) { codec.element("letter", placed, letter_fields); }

}  // namespace

void put_retained(std::string& reply, std::int64_t offset, const kafka::RecordCopy& letter) {
  reply += Codec::encode(PlacedLetter{offset, letter}, letter_part);
}

Result<std::vector<PlacedLetter>> decode_retained(std::string_view reply) {
  return Codec::decode<std::vector<PlacedLetter>>("list of dead letters", reply,
                                                  [](Codec& codec, auto& letters) {
                                                    while (codec.has_more())
                                                      letter_part(codec, letters.emplace_back());
                                                  });
}

}  // namespace shoal::control
