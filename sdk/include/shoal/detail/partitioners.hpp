#pragma once
// The partitioners of Kafka's clients, which also map entity ids to shards. The host uses librdkafka's
// implementations; these let the SDK compute the same results without that dependency.

#include <cstddef>
#include <cstdint>
#include <optional>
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

// Returns std::nullopt for an unknown partitioner.
// Requires: `shard_count` > 0.
inline std::optional<std::uint32_t> shard_of(std::string_view id, std::uint32_t shard_count,
                                             std::string_view partitioner) {
  if (partitioner == "murmur2") return (murmur2(id) & 0x7fffffffU) % shard_count;
  if (partitioner == "crc32") return crc32_ieee(id) % shard_count;
  if (partitioner == "fnv1a") return fnv1a_magnitude(id) % shard_count;
  return std::nullopt;
}

}  // namespace shoal::detail
