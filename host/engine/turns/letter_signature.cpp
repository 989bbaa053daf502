#include "host/engine/turns/letter_signature.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/turns/letter.hpp"
#include "journal/fields.hpp"
#include "journal/hex.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

std::string letter_signature(std::string_view secret, shoal_bytes key, shoal_bytes value,
                             std::span<const shoal_header> headers) {
  SHOAL_ASSERT(::sodium_init() >= 0);
  crypto_auth_hmacsha256_state state;
  ::crypto_auth_hmacsha256_init(&state, to_bytes(secret).data, secret.size());
  // Each field is preceded by its size, so that no two letters give the same input.
  const auto add = [&state](shoal_bytes field) {
    std::array<char, sizeof(std::uint64_t)> size{};
    journal::store(size.data(), is_null(field) ? UINT64_MAX : field.size);
    ::crypto_auth_hmacsha256_update(&state, reinterpret_cast<const unsigned char*>(size.data()), size.size());
    if (field.size > 0) ::crypto_auth_hmacsha256_update(&state, field.data, field.size);
  };
  add(to_bytes(letter_header::signature));  // the same secret also signs revisions
  add(key);
  add(value);
  for (const shoal_header& header : headers) {
    if (to_view(header.name) == letter_header::signature) continue;
    add(header.name.size == 0 ? null_bytes : header.name);
    add(header.value);
  }
  std::array<std::uint8_t, crypto_auth_hmacsha256_BYTES> digest{};
  ::crypto_auth_hmacsha256_final(&state, digest.data());
  return journal::hex(digest);
}

bool is_signed_letter(const kafka::RecordCopy& record, std::span<const std::string> secrets) {
  std::vector<shoal_header> headers;
  std::string_view found;
  for (const auto& [name, value] : record.headers) {
    headers.push_back({to_bytes(name), bytes_or_null(value)});
    if (name == letter_header::signature && value) found = *value;
  }
  return std::ranges::any_of(secrets, [&](const std::string& secret) {
    const std::string expected =
        letter_signature(secret, bytes_or_null(record.key), bytes_or_null(record.value), headers);
    return found.size() == expected.size() &&
           ::sodium_memcmp(found.data(), expected.data(), found.size()) == 0;
  });
}

}  // namespace shoal::engine
