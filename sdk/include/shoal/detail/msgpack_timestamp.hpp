#pragma once
// Reads the timestamp extension of the MessagePack specification. msgpack-cxx has a conversion only for
// the values in its own tree.

#include <cstdint>
#include <optional>
#include <string_view>

#include "shoal/detail/iso_time.hpp"

namespace shoal::detail {

// `extension` begins with its type byte. Returns nullopt if it is not a valid timestamp.
inline std::optional<Instant> instant_of_timestamp(std::string_view extension) {
  const auto big_endian = [](std::string_view bytes) {
    std::uint64_t value = 0;
    for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
    return static_cast<std::int64_t>(value);
  };
  if (!extension.starts_with('\xFF')) return std::nullopt;
  const std::string_view data = extension.substr(1);
  Instant time;
  if (data.size() == 4 || data.size() == 8) {  // 34 bits of seconds, below any nanoseconds
    time = {.seconds = big_endian(data) & 0x3'FFFF'FFFF, .ns = big_endian(data) >> 34 & 0x3FFF'FFFF};
  } else if (data.size() == 12) {
    time = {.seconds = big_endian(data.substr(4)), .ns = big_endian(data.substr(0, 4))};
  } else {
    return std::nullopt;
  }
  return time.ns < ns_per_second ? std::optional(time) : std::nullopt;
}

}  // namespace shoal::detail
