#include "host/deployment/fields.hpp"

#include "shoal/detail/names.hpp"

namespace shoal::deployment {

using cluster::Codec;

void name_field(Codec& codec, std::string& name) {
  codec.text("name", name);
  codec.require(detail::is_type_name(name), "name", "is invalid");
}

void file_fields(Codec& codec, File& file) {
  constexpr std::size_t version_bytes_max = 64;
  codec.text("hash", file.sha256);
  codec.require(is_sha256(file.sha256), "hash", "is no SHA-256");
  codec.text("version", file.version, version_bytes_max);
  codec.number("revision", file.revision);
}

void message_fields(Codec& codec, MessageName& name) {
  name_field(codec, name.type);
  codec.text("message", name.message);
}

void losses_field(Codec& codec, Losses& losses) {
  auto bits = losses.bits.to_ulong();
  codec.choice("allowed", bits, Losses().bits.set().to_ulong());
  if (codec.is_reading()) losses.bits = bits;
}

void promotion_fields(Codec& codec, Promotion& promotion) {
  codec.list("steps", promotion.steps, full_share);
  codec.number("hold_ms", promotion.hold_ms);
  codec.require(promotion.is_valid(), "promotion", "is invalid");
}

}  // namespace shoal::deployment
