#include "host/control/letters/retained_wire.hpp"

#include <limits>

#include "cluster/wire_fields.hpp"

namespace shoal::control {

void put_retained(std::string& reply, std::int64_t offset, const kafka::RecordCopy& letter) {
  cluster::WireWriter writer(reply);
  const auto put = [&writer](const std::optional<std::string>& bytes) {
    writer.put(static_cast<std::uint32_t>(bytes ? bytes->size() + 1 : 0));
    if (bytes) writer.put_bytes(*bytes);
  };
  writer.put(static_cast<std::uint64_t>(offset));
  writer.put(static_cast<std::uint64_t>(letter.timestamp_ms));
  put(letter.key);
  put(letter.value);
  for (const auto& [name, value] : letter.headers) {
    put(name);
    put(value);
  }
  put(std::nullopt);
}

Result<std::vector<std::pair<std::int64_t, kafka::RecordCopy>>> decode_retained(std::string_view reply) {
  cluster::WireReader reader(reply);
  const auto take = [&reader](const char* field) {
    const auto size = reader.number<std::uint32_t>(field);
    return size == 0 ? std::nullopt : std::optional(reader.bytes(size - 1, field));
  };
  std::vector<std::pair<std::int64_t, kafka::RecordCopy>> letters;
  while (!reader.at_end()) {
    auto& [offset, letter] = letters.emplace_back();
    offset = static_cast<std::int64_t>(reader.number<std::uint64_t>("offset"));
    reader.require(offset >= 0 && offset < std::numeric_limits<std::int64_t>::max(), "offset", "is invalid");
    letter.timestamp_ms = static_cast<std::int64_t>(reader.number<std::uint64_t>("timestamp"));
    letter.key = take("key");
    letter.value = take("value");
    while (auto name = take("header")) letter.headers.emplace_back(std::move(*name), take("header"));
  }
  if (!reader.ok())
    return error(ErrorCode::failed, "a member sent malformed dead letters: {}", reader.error());
  return letters;
}

}  // namespace shoal::control
