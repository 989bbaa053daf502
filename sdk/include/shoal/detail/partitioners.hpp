#pragma once
// The partitioners of Kafka's clients, which also map entity ids to shards. The host uses librdkafka's
// implementations; these let the SDK compute the same results without that dependency.

#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace shoal::detail {

// MurmurHash2 (Austin Appleby) with the seed of Kafka's Java client.
inline std::uint32_t murmur2(std::string_view key) {
  constexpr std::uint32_t multiplier = 0x5bd1e995;
  const auto little_endian = [](std::string_view bytes) {
    std::uint32_t word = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i)
      word |= std::uint32_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    return word;
  };
  std::uint32_t hash = 0x9747b28c ^ static_cast<std::uint32_t>(key.size());
  for (; key.size() >= 4; key.remove_prefix(4)) {
    const std::uint32_t word = little_endian(key.substr(0, 4)) * multiplier;
    hash = (hash * multiplier) ^ ((word ^ (word >> 24)) * multiplier);
  }
  if (!key.empty()) hash = (hash ^ little_endian(key)) * multiplier;
  hash = (hash ^ (hash >> 13)) * multiplier;
  return hash ^ (hash >> 15);
}

// CRC-32 (IEEE 802.3), the default of librdkafka.
inline std::uint32_t crc32_ieee(std::string_view key) {
  std::uint32_t sum = ~std::uint32_t{0};
  for (const char byte : key) {
    sum ^= static_cast<unsigned char>(byte);
    for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1) ^ ((sum & 1U) != 0 ? 0xedb88320 : 0U);
  }
  return ~sum;
}

// The absolute value of the signed 32-bit FNV-1a hash, the default of Sarama.
inline std::uint32_t fnv1a_magnitude(std::string_view key) {
  std::uint32_t hash = 0x811c9dc5;
  for (const char byte : key) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x01000193;
  return (hash >> 31) != 0 ? 0U - hash : hash;
}

// The remainder of a decimal number of any length, or std::nullopt if `digits` is not one.
// Requires: `divisor` > 0.
inline std::optional<std::uint32_t> decimal_remainder(std::string_view digits, std::uint32_t divisor) {
  if (digits.empty()) return std::nullopt;
  std::uint64_t remainder = 0;
  for (const char digit : digits) {
    if (digit < '0' || digit > '9') return std::nullopt;
    remainder = (remainder * 10 + static_cast<std::uint64_t>(digit - '0')) % divisor;
  }
  return static_cast<std::uint32_t>(remainder);
}

// The number of the worker with this id, or std::nullopt if there is none. An id has no leading zeros.
// Requires: `worker_count` > 0.
inline std::optional<std::uint32_t> worker_number(std::string_view id, std::uint32_t worker_count) {
  const auto number = decimal_remainder(id, worker_count);
  return number && id == std::to_string(*number) ? number : std::nullopt;
}

// Writes a decimal id as the big-endian key of Kafka's IntegerSerializer or LongSerializer. Returns
// std::nullopt unless the id is the shortest text of an `Integer`. Requires: `key` has room for one.
template <class Integer>
std::optional<std::string_view> integer_key(std::string_view id, std::span<char> key) {
  Integer number = 0;
  const auto [end, failure] = std::from_chars(id.data(), id.data() + id.size(), number);
  if (failure != std::errc{} || end != id.data() + id.size()) return std::nullopt;
  if (id != "0" && (id.starts_with('0') || id.starts_with("-0"))) return std::nullopt;
  for (std::size_t i = 0; i < sizeof number; ++i)
    key[i] = static_cast<char>(static_cast<std::uint64_t>(number) >> (8 * (sizeof number - 1 - i)));
  return std::string_view(key.data(), sizeof number);
}

inline constexpr std::string_view number_partitioner = "number";
// The partitioner of a type with workers. It is implied by the key `workers`, and cannot be configured.
inline constexpr std::string_view worker_partitioner = "worker";

// How a type maps ids to shards. Hosts exchange it as the text PARTITIONER or PARTITIONER:SEPARATOR.
struct ShardFunction {
  static ShardFunction parse(std::string_view text) {
    const std::size_t colon = text.find(':');
    return {text.substr(0, colon), colon == std::string_view::npos ? "" : text.substr(colon + 1)};
  }
  std::string text() const {
    std::string made(partitioner);
    if (!separator.empty()) made.append(":").append(separator);
    return made;
  }
  // The part of the id that determines its shard.
  std::string_view key_of(std::string_view id) const {
    return separator.empty() ? id : id.substr(0, id.find(separator));
  }

  std::string_view partitioner;
  std::string_view separator;  // empty if the whole id counts
};

// Returns std::nullopt for an unknown partitioner, or an id that the partitioner rejects.
// Requires: `shard_count` > 0.
inline std::optional<std::uint32_t> shard_of(std::string_view id, std::uint32_t shard_count,
                                             std::string_view shard_function) {
  const ShardFunction function = ShardFunction::parse(shard_function);
  std::string_view key = function.key_of(id);
  // With one of these suffixes, a partitioner hashes a numeric id in the form that it has as a Kafka key.
  const std::string_view hash = function.partitioner.substr(0, function.partitioner.find('-'));
  const std::string_view suffix = function.partitioner.substr(hash.size());
  std::array<char, sizeof(std::int64_t)> bytes{};
  if (suffix == "-int") {
    key = integer_key<std::int32_t>(key, bytes).value_or(key);
  } else if (suffix == "-long") {
    key = integer_key<std::int64_t>(key, bytes).value_or(key);
  } else if (!suffix.empty()) {
    return std::nullopt;
  }
  if (hash == "murmur2") return (murmur2(key) & 0x7fffffffU) % shard_count;
  if (hash == "crc32") return crc32_ieee(key) % shard_count;
  if (hash == "fnv1a") return fnv1a_magnitude(key) % shard_count;
  if (function.partitioner == number_partitioner) return decimal_remainder(key, shard_count);
  if (function.partitioner == worker_partitioner) return worker_number(key, shard_count);
  return std::nullopt;
}

}  // namespace shoal::detail
