#pragma once
// Keys: the key pair that identifies a node, and its file:
//
//   public 64HEX
//   secret 64HEX
//
// The keys are Curve25519 keys for ZeroMQ's CURVE, in hexadecimal. Empty lines and lines that begin with `#`
// are ignored. Errors name the file and the line. Thread-safe.

#include <array>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::transport {

inline constexpr std::size_t key_bytes = 32;

struct PublicKey {
  std::array<std::uint8_t, key_bytes> bytes{};
  friend auto operator<=>(const PublicKey&, const PublicKey&) = default;
};

// The destructor zeroes the key.
struct SecretKey {
  std::array<std::uint8_t, key_bytes> bytes{};
  SecretKey() = default;
  SecretKey(const SecretKey&) = default;
  SecretKey& operator=(const SecretKey&) = default;
  ~SecretKey();
};

struct KeyPair {
  PublicKey public_key;
  SecretKey secret_key;
};

KeyPair generate_key_pair();

std::string to_hex(const PublicKey& key);  // 64 lowercase digits
std::optional<PublicKey> key_from_hex(std::string_view hex);

// Writes a new file with mode 0600. already_exists: the existing file is left unchanged.
Result<void> write_key_pair(const std::filesystem::path& path, const KeyPair& pair);
// Replaces the file atomically, and saves the old pair as PATH.old. not_found: the file does not exist.
Result<void> replace_key_pair(const std::filesystem::path& path, const KeyPair& pair);
// bad_config: the file is readable by others or malformed, or its two keys do not match.
Result<KeyPair> read_key_pair(const std::filesystem::path& path);

}  // namespace shoal::transport
