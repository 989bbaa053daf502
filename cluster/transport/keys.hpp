#pragma once
// This file defines the key pair that identifies a node, and reads and writes the key pair's file:
//
//   public 64HEX
//   secret 64HEX
//
// The keys are Curve25519 keys for ZeroMQ's CURVE, in hexadecimal. Empty lines and lines that begin with `#`
// are ignored. Errors name the file and the line. The functions are thread-safe.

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

// Returns 32 random bytes as 64 lowercase digits.
std::string random_hex();
// Returns the message's authentication code (HMAC-SHA-512-256), or checks one in constant time.
std::string authenticate(const SecretKey& key, std::string_view message);
bool is_authentic(const SecretKey& key, std::string_view message, std::string_view code);

std::string to_hex(const PublicKey& key);  // returns 64 lowercase digits
std::optional<PublicKey> key_from_hex(std::string_view hex);

// Writes a new file with mode 0600. If the file exists, it is left unchanged and the error is already_exists.
Result<void> write_key_pair(const std::filesystem::path& path, const KeyPair& pair);
// Replaces the file atomically, and saves the old pair as PATH.old. Fails with not_found if the file does not
// exist.
Result<void> replace_key_pair(const std::filesystem::path& path, const KeyPair& pair);
// Fails with bad_config if the file is readable by other users or is malformed, or if its two keys do not
// match.
Result<KeyPair> read_key_pair(const std::filesystem::path& path);

}  // namespace shoal::transport
