#include "host/management/http/member_wire.hpp"

namespace shoal::management {
namespace {

constexpr std::uint8_t member_wire_version = 1;

WireRequest read_wire_request(cluster::WireReader& reader) {
  WireRequest read;
  read.call = reader.number<std::uint64_t>("call");
  read.request.method = reader.payload("method");
  read.request.target = reader.payload("target");
  read.request.body = reader.payload("body");
  if (!reader.at_end()) read.request.caller = reader.payload("caller");
  return read;
}

WireAnswer read_wire_answer(cluster::WireReader& reader) {
  WireAnswer read;
  read.call = reader.number<std::uint64_t>("call");
  read.status = reader.number<std::uint16_t>("status");
  reader.require(read.status >= 200 && read.status <= 599, "status", "is not an HTTP status");
  const auto last = reader.number<std::uint8_t>("last");
  reader.require(last <= 1, "last", "is neither 0 nor 1");
  read.is_last = last == 1;
  read.piece = reader.payload("piece");
  return read;
}

}  // namespace

std::string encode(const MemberMessage& message) {
  std::string bytes;
  cluster::WireWriter writer(bytes);
  writer.put(member_wire_version);
  writer.put(static_cast<std::uint8_t>(message.index()));
  if (const auto* asked = std::get_if<WireRequest>(&message)) {
    writer.put(asked->call);
    cluster::put_payload(writer, asked->request.method);
    cluster::put_payload(writer, asked->request.target);
    cluster::put_payload(writer, asked->request.body);
    if (!asked->request.caller.empty()) cluster::put_payload(writer, asked->request.caller);
  } else if (const auto* answered = std::get_if<WireAnswer>(&message)) {
    writer.put(answered->call);
    writer.put(answered->status);
    writer.put(static_cast<std::uint8_t>(answered->is_last));
    cluster::put_payload(writer, answered->piece);
  }
  return bytes;
}

Result<MemberMessage> decode_member_message(std::string_view bytes) {
  cluster::WireReader reader(bytes);
  const auto version = reader.number<std::uint8_t>("version");
  reader.require(version == member_wire_version, "version", "is not 1: run hosts of one release line");
  const auto kind = reader.number<std::uint8_t>("kind");
  reader.require(kind < std::variant_size_v<MemberMessage>, "kind", "is none");
  MemberMessage message =
      kind == 0 ? MemberMessage(read_wire_request(reader)) : MemberMessage(read_wire_answer(reader));
  if (!reader.ok())
    return error(ErrorCode::invalid_argument, "malformed management message: {}", reader.error());
  return message;
}

}  // namespace shoal::management
