#include "host/engine/turns/crash.hpp"

#include <cstdint>

#include "host/engine/messages/stored_message.hpp"

namespace shoal::engine {

Crash take_crash(journal::FieldReader& reader) {
  const auto text = [&reader](std::size_t bytes_max) {
    const std::string_view read = reader.text();
    if (read.size() > bytes_max) reader.fail();
    return read.substr(0, bytes_max);
  };
  const auto up_to = [&reader]<class Value>(Value last) {
    const std::uint64_t read = reader.number();
    if (read > static_cast<std::uint64_t>(last)) reader.fail();
    return reader.ok() ? static_cast<Value>(read) : last;
  };
  Crash crash;
  crash.process = reader.number();
  crash.unix_ms = reader.signed_number();
  if (crash.unix_ms < 0 || crash.unix_ms > INT64_MAX / 2) reader.fail();
  crash.member = text(crash_name_bytes_max);
  crash.file = text(crash_name_bytes_max);
  crash.type = TypeNumber{reader.number_of<std::uint32_t>()};
  crash.shard = ShardId{reader.number_of<std::uint32_t>()};
  crash.entity = text(crash_entity_bytes_max);
  crash.turn.cause = up_to(CrashCause::unrepeated);
  crash.turn.hash = reader.number();
  crash.verdict = up_to(CrashVerdict::rolled_back);
  const unsigned flags = up_to(static_cast<unsigned>(CrashKind::hang) << 2U | 3U);
  crash.kind = static_cast<CrashKind>(flags >> 2U);
  crash.is_unparked = (flags & 1U) != 0;
  crash.is_resumed = (flags & 2U) != 0;
  return crash;
}

std::string encode_crash(const Crash& crash) {
  std::string bytes;
  FieldAppender fields(bytes);
  put_crash(fields, crash);
  return bytes;
}

}  // namespace shoal::engine
