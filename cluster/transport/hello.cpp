#include "cluster/transport/hello.hpp"

#include <algorithm>

#include "cluster/wire_fields.hpp"

namespace shoal::transport {

namespace {

// In the order of the alternatives of Greeting.
constexpr std::array greeting_kinds{FrameKind::hello,           FrameKind::welcome,     FrameKind::refusal,
                                    FrameKind::acknowledgement, FrameKind::ack_request, FrameKind::challenge,
                                    FrameKind::keyed_hello};
// A sender continues from the number in a welcome, and must not overflow 64 bits.
constexpr std::uint64_t frame_number_max = UINT64_MAX / 2;

bool is_greeting_kind(std::uint8_t kind) {
  return std::ranges::find(greeting_kinds, FrameKind{kind}) != greeting_kinds.end();
}

void put(cluster::WireWriter& writer, const Node& node) {
  cluster::put_text(writer, node.name);
  cluster::put_text(writer, node.address);
  writer.put(node.uid.value);
}

Node read_node(cluster::WireReader& reader) {
  Node node;
  node.name = reader.text("name");
  reader.require(!node.name.empty(), "name", "is empty");
  node.address = reader.text("address");
  reader.require(!node.address.empty(), "address", "is empty");
  node.uid = cluster::Uid{reader.number<std::uint64_t>("uid")};
  reader.require(node.uid != cluster::Uid{}, "uid", "is 0");
  return node;
}

void put(cluster::WireWriter& writer, const Progresses& progress) {
  for (const Channel channel : reliable_channels) {
    writer.put(progress[index_of(channel)].received.value);
    writer.put(progress[index_of(channel)].taken.value);
  }
}

Progresses read_progress(cluster::WireReader& reader) {
  Progresses progress{};
  for (const Channel channel : reliable_channels) {
    const auto received = reader.number<std::uint64_t>("received");
    reader.require(received <= frame_number_max, "received", "is too high");
    const auto taken = reader.number<std::uint64_t>("taken");
    reader.require(taken <= received, "taken", "is more than received");
    progress[index_of(channel)] = {FrameNumber{received}, FrameNumber{taken}};
  }
  return progress;
}

void put(cluster::WireWriter& writer, const Hello& hello) {
  cluster::put_text(writer, hello.cluster_name);
  put(writer, hello.from);
  writer.put(hello.session.value);
}

Greeting read_fields(FrameKind kind, cluster::WireReader& reader) {
  if (kind == FrameKind::refusal) return Refusal{reader.text("reason")};
  if (kind == FrameKind::welcome) return Welcome{read_node(reader), read_progress(reader)};
  if (kind == FrameKind::acknowledgement) return Acknowledgement{read_progress(reader)};
  if (kind == FrameKind::ack_request) return AckRequest{};
  if (kind == FrameKind::challenge) return Challenge{reader.text("proof")};
  Hello hello;
  hello.cluster_name = reader.text("cluster's name");
  hello.from = read_node(reader);
  hello.session = SessionId{reader.number<std::uint64_t>("session")};
  if (kind == FrameKind::keyed_hello) return KeyedHello{hello, reader.text("proof")};
  return hello;
}

}  // namespace

std::string encode(const Greeting& greeting) {
  std::string bytes;
  cluster::WireWriter writer(bytes);
  writer.put(static_cast<std::uint8_t>(greeting_kinds[greeting.index()]));
  writer.put(transport_version);
  if (const auto* hello = std::get_if<Hello>(&greeting)) {
    put(writer, *hello);
  } else if (const auto* keyed = std::get_if<KeyedHello>(&greeting)) {
    put(writer, keyed->hello);
    cluster::put_text(writer, keyed->proof);
  } else if (const auto* challenge = std::get_if<Challenge>(&greeting)) {
    cluster::put_text(writer, challenge->proof);
  } else if (const auto* welcome = std::get_if<Welcome>(&greeting)) {
    put(writer, welcome->from);
    put(writer, welcome->progress);
  } else if (const auto* refusal = std::get_if<Refusal>(&greeting)) {
    cluster::put_text(writer, refusal->reason);
  } else if (const auto* acknowledgement = std::get_if<Acknowledgement>(&greeting)) {
    put(writer, acknowledgement->progress);
  }
  return bytes;
}

bool is_greeting(std::string_view frame) {
  return !frame.empty() && is_greeting_kind(static_cast<std::uint8_t>(frame[0]));
}

Result<Greeting> decode_greeting(std::string_view frame) {
  cluster::WireReader reader(frame);
  const auto kind = reader.number<std::uint8_t>("kind");
  reader.require(is_greeting_kind(kind), "kind", "is not a greeting");
  const auto version = reader.number<std::uint8_t>("version");
  if (reader.ok() && version != transport_version) {
    return error(ErrorCode::invalid_argument,
                 "a greeting with transport version {}, but this host uses version 1: run compatible Shoal "
                 "versions on all hosts",
                 version);
  }
  Greeting greeting = read_fields(FrameKind{kind}, reader);
  reader.require(reader.at_end(), "greeting", "has trailing bytes");
  if (!reader.ok()) return error(ErrorCode::invalid_argument, "an invalid greeting: {}", reader.error());
  return greeting;
}

}  // namespace shoal::transport
