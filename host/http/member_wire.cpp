#include "host/http/member_wire.hpp"

#include "cluster/codec.hpp"

namespace shoal::management {
namespace {

constexpr std::uint8_t member_wire_version = 1;

void wire_fields(cluster::Codec& codec, WireRequest& asked) {
  codec.number("call", asked.call);
  codec.text("method", asked.request.method, member_field_bytes_max);
  codec.text("target", asked.request.target, member_field_bytes_max);
  codec.text("body", asked.request.body, member_field_bytes_max);
  codec.text("caller", asked.request.caller, member_field_bytes_max);
}

void wire_fields(cluster::Codec& codec, WireAnswer& answer) {
  codec.number("call", answer.call);
  codec.number("status", answer.status);
  codec.require(answer.status >= 200 && answer.status <= 599, "status", "is not an HTTP status");
  codec.flag("last", answer.is_last);
  codec.text("piece", answer.piece, member_field_bytes_max);
}

void wire_fields(cluster::Codec& codec, MemberMessage& message) {
  codec.constant("version", member_wire_version);
  bool is_answer = std::holds_alternative<WireAnswer>(message);
  codec.flag("kind", is_answer);
  if (codec.is_reading() && is_answer) message = WireAnswer{};
  std::visit([&](auto& body) { wire_fields(codec, body); }, message);
}

}  // namespace

std::string encode(const MemberMessage& message) { return cluster::Codec::encode(message, wire_fields); }

Result<MemberMessage> decode_member_message(std::string_view bytes) {
  return cluster::Codec::decode<MemberMessage>("management message", bytes, wire_fields);
}

}  // namespace shoal::management
