#include "cluster/transport/keys.hpp"

#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "cluster/transport/key_file.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::transport {

namespace {

constexpr std::size_t hex_digits = 2 * key_bytes;
constexpr mode_t others_mode = 0077;
constexpr mode_t group_read_mode = 0040;

static_assert(crypto_box_PUBLICKEYBYTES == key_bytes && crypto_box_SECRETKEYBYTES == key_bytes);
static_assert(crypto_auth_KEYBYTES == key_bytes);

using Bytes = std::array<std::uint8_t, key_bytes>;

std::string hex_of(const Bytes& bytes) {
  std::array<char, hex_digits + 1> text{};
  ::sodium_bin2hex(text.data(), text.size(), bytes.data(), bytes.size());
  return {text.data(), hex_digits};
}

bool read_hex(std::string_view hex, Bytes& bytes) {
  std::size_t size = 0;
  return hex.size() == hex_digits &&
         ::sodium_hex2bin(bytes.data(), bytes.size(), hex.data(), hex.size(), nullptr, &size, nullptr) == 0 &&
         size == bytes.size();
}

std::string text_of(const KeyPair& pair) {
  return "# A node's key pair. The secret stays in this file; others need the public one.\npublic " +
         hex_of(pair.public_key.bytes) + "\nsecret " + hex_of(pair.secret_key.bytes) + "\n";
}

}  // namespace

SecretKey::~SecretKey() { ::sodium_memzero(bytes.data(), bytes.size()); }

KeyPair generate_key_pair() {
  SHOAL_ASSERT(::sodium_init() >= 0);
  KeyPair pair;
  ::crypto_box_keypair(pair.public_key.bytes.data(), pair.secret_key.bytes.data());
  return pair;
}

std::string random_hex() {
  SHOAL_ASSERT(::sodium_init() >= 0);
  Bytes bytes{};
  ::randombytes_buf(bytes.data(), bytes.size());
  return hex_of(bytes);
}

std::string authenticate(const SecretKey& key, std::string_view message) {
  std::string code(crypto_auth_BYTES, '\0');
  ::crypto_auth(reinterpret_cast<unsigned char*>(code.data()),
                reinterpret_cast<const unsigned char*>(message.data()), message.size(), key.bytes.data());
  return code;
}

bool is_authentic(const SecretKey& key, std::string_view message, std::string_view code) {
  const std::string expected = authenticate(key, message);
  return code.size() == expected.size() && ::sodium_memcmp(code.data(), expected.data(), code.size()) == 0;
}

std::string to_hex(const PublicKey& key) { return hex_of(key.bytes); }

std::optional<PublicKey> key_from_hex(std::string_view hex) {
  PublicKey key;
  if (!read_hex(hex, key.bytes)) return std::nullopt;
  return key;
}

Result<void> write_key_pair(const std::filesystem::path& path, const KeyPair& pair) {
  return create_file(path, text_of(pair));
}

Result<void> replace_key_pair(const std::filesystem::path& path, const KeyPair& pair) {
  const std::filesystem::path old = path.string() + ".old";
  ::unlink(old.c_str());
  if (::link(path.c_str(), old.c_str()) != 0) {
    return error(errno == ENOENT ? ErrorCode::not_found : ErrorCode::failed,
                 "{} cannot be backed up as {}: {}", path.string(), old.string(), std::strerror(errno));
  }
  return replace_file(path, text_of(pair));
}

Result<KeyPair> read_key_pair(const std::filesystem::path& path) {
  SHOAL_TRY(text, read_key_file(path));
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0)
    return error(ErrorCode::failed, "{} cannot be inspected: {}", path.string(), std::strerror(errno));
  // Root may let a group read the key, which is how Kubernetes passes a Secret to another user (fsGroup).
  const mode_t forbidden = file.st_uid == 0 ? others_mode & ~group_read_mode : others_mode;
  if ((file.st_mode & forbidden) != 0) {
    return error(ErrorCode::bad_config,
                 "{} holds a secret key but is readable by others: chmod 600 {}, and generate a new key if "
                 "it may have leaked",
                 path.string(), shell_word(path.string()));
  }
  KeyPair pair;
  bool has_public = false;
  bool has_secret = false;
  for (const FileLine& line : lines_of(text)) {
    const bool is_pair = line.words.size() == 2;
    if (is_pair && line.words[0] == "public" && !has_public) {
      has_public = read_hex(line.words[1], pair.public_key.bytes);
      if (has_public) continue;
    } else if (is_pair && line.words[0] == "secret" && !has_secret) {
      has_secret = read_hex(line.words[1], pair.secret_key.bytes);
      if (has_secret) continue;
    }
    return line_error(path, line.number, "expected 'public' or 'secret', followed by 64 hexadecimal digits");
  }
  if (!has_public || !has_secret) {
    return error(ErrorCode::bad_config,
                 "{} lacks the {} key: restore it from a backup, or generate a new pair", path.string(),
                 has_public ? "secret" : "public");
  }
  Bytes expected{};
  SHOAL_ASSERT(::sodium_init() >= 0);
  ::crypto_scalarmult_base(expected.data(), pair.secret_key.bytes.data());
  if (expected != pair.public_key.bytes) {
    return error(ErrorCode::bad_config,
                 "{}: the public key does not match the secret key: restore both from the same backup, or "
                 "generate a new pair",
                 path.string());
  }
  return pair;
}

}  // namespace shoal::transport
