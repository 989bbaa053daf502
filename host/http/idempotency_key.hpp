#pragma once
// These functions read and write the HTTP header Idempotency-Key (draft-ietf-httpapi-idempotency-key-header).
// The header's value is a quoted string as in RFC 8941. An unquoted value is accepted too, because most
// clients send one.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::management {

inline constexpr const char* idempotency_key_header = "Idempotency-Key";
inline constexpr std::size_t idempotency_key_bytes_max = 255;

// Fails with `invalid_argument` if the key is empty, is too long, or contains a control character.
Result<void> check_idempotency_key(std::string_view key);

// `values` has one entry for each occurrence of the header. Returns an empty key if the header is absent.
// Fails with `invalid_argument` if the header is repeated, its quoting is malformed, or the key is invalid.
Result<std::string> read_idempotency_key(std::span<const std::string> values);

// Returns the key under which entities see a valid `key` that was sent with the token `token_name`: 4 hex
// digits of the name's hash, a dot, and 32 hex digits of a cryptographic hash of both. So the holder of one
// token can neither read nor block the calls of another, and the entity's host can limit each token's keys
// (engine/shard_tables/token_share.hpp). The result is stored in journals, and must be the same in all
// versions.
std::string scope_idempotency_key(std::string_view token_name, std::string_view key);

// Returns the header's value for a valid key.
std::string quote_idempotency_key(std::string_view key);

}  // namespace shoal::management
