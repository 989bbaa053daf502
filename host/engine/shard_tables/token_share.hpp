#pragma once
// A TokenShare identifies the access token to which a request's idempotency key is charged. The HTTP ports
// begin each key that came with a token with 4 hexadecimal digits of the hash of the token's name, and a dot
// (http/idempotency_key.hpp). Two names have the same share with a probability of 1 in 1,023.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "shoal/base/ids.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::engine {

using TokenShare = StrongId<struct TokenShareTag, std::uint32_t>;

inline constexpr unsigned token_share_bits = 10;
inline constexpr std::uint32_t token_share_count = 1U << token_share_bits;
inline constexpr TokenShare no_token_share{0};

inline TokenShare token_share_of(std::string_view key) {
  constexpr std::size_t digits = 4;
  constexpr std::size_t scoped_key_bytes = digits + 1 + 32;
  if (key.size() != scoped_key_bytes || key[digits] != '.') return no_token_share;
  const auto hash = parse_number<std::uint32_t>(key.substr(0, digits), 16);
  return hash ? TokenShare{1 + *hash % (token_share_count - 1)} : no_token_share;
}

}  // namespace shoal::engine
