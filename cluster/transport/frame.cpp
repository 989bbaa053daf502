#include "cluster/transport/frame.hpp"

#include "cluster/wire_fields.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::transport {

namespace {

constexpr std::size_t number_offset = 2;

}  // namespace

const char* name_of(Channel channel) {
  switch (channel) {
    case Channel::membership:
      return "membership";
    case Channel::sharding:
      return "sharding";
    case Channel::user:
      return "user";
    case Channel::management:
      return "management";
  }
  return "none";
}

Batch::Batch(Channel channel) : bytes_(frame_header_bytes, '\0') {
  bytes_[0] = static_cast<char>(FrameKind::messages);
  bytes_[1] = static_cast<char>(channel);
}

Result<Batch> Batch::decode(std::string frame) {
  cluster::WireReader reader(frame);
  const auto kind = reader.number<std::uint8_t>("kind");
  reader.require(kind == static_cast<std::uint8_t>(FrameKind::messages), "kind", "is not a message frame");
  const auto channel = reader.number<std::uint8_t>("channel");
  reader.require(channel < channels, "channel", "is invalid");
  const auto number = reader.number<std::uint64_t>("number");
  reader.require(number == 0 || is_reliable(Channel{channel}), "number",
                 "is not 0 on the membership channel");
  std::size_t count = 0;
  do {
    reader.skip(reader.number<std::uint32_t>("length of a message"), "message");
    ++count;
  } while (reader.ok() && !reader.at_end());
  if (!reader.ok()) return error(ErrorCode::invalid_argument, "an invalid message frame: {}", reader.error());
  return Batch(std::move(frame), count);
}

void Batch::add(std::string_view message) {
  SHOAL_ASSERT(message.size() <= UINT32_MAX);
  cluster::WireWriter writer(bytes_);
  writer.put(static_cast<std::uint32_t>(message.size()));
  writer.put_bytes(message);
  ++count_;
}

void Batch::set_number(FrameNumber number) {
  std::string field;
  cluster::WireWriter(field).put(number.value);
  field.copy(&bytes_[number_offset], field.size());
}

FrameNumber Batch::number() const {
  cluster::WireReader reader(std::string_view(bytes_).substr(number_offset));
  return FrameNumber{reader.number<std::uint64_t>("number")};
}

std::size_t Batch::Iterator::size() const {
  return cluster::WireReader(rest_).number<std::uint32_t>("length of a message");
}

}  // namespace shoal::transport
