#include "host/http/idempotency_key.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>

namespace shoal::management {
namespace {

bool needs_escape(char symbol) { return symbol == '"' || symbol == '\\'; }

// Requires: `value` starts with a quote.
Result<std::string> unquote(std::string_view value) {
  std::string key;
  std::size_t at = 1;
  for (; at < value.size() && value[at] != '"'; ++at) {
    if (value[at] == '\\' && (++at == value.size() || !needs_escape(value[at]))) break;
    key += value[at];
  }
  if (at + 1 == value.size() && value[at] == '"') return key;
  return error(ErrorCode::invalid_argument,
               "the Idempotency-Key is not a valid quoted string: end it with a quote, and use a backslash "
               "only to escape a quote or a backslash");
}

std::string hex_digest_of(std::string_view text) {
  std::array<unsigned char, crypto_generichash_BYTES_MIN> hash{};
  crypto_generichash(hash.data(), hash.size(), reinterpret_cast<const unsigned char*>(text.data()),
                     text.size(), nullptr, 0);
  std::array<char, 2 * crypto_generichash_BYTES_MIN + 1> digits{};
  return sodium_bin2hex(digits.data(), digits.size(), hash.data(), hash.size());
}

}  // namespace

Result<void> check_idempotency_key(std::string_view key) {
  if (key.empty() || key.size() > idempotency_key_bytes_max) {
    return error(ErrorCode::invalid_argument,
                 "an idempotency key must have 1 to {} bytes, but this one has {}", idempotency_key_bytes_max,
                 key.size());
  }
  if (std::ranges::any_of(key, [](unsigned char symbol) { return symbol < 0x20 || symbol == 0x7f; }))
    return error(ErrorCode::invalid_argument, "an idempotency key must not contain control characters");
  return success();
}

Result<std::string> read_idempotency_key(std::span<const std::string> values) {
  if (values.empty()) return std::string();
  if (values.size() > 1)
    return error(ErrorCode::invalid_argument, "the header Idempotency-Key is repeated: send it once");
  const std::string& value = values.front();
  SHOAL_TRY(key, value.starts_with('"') ? unquote(value) : Result<std::string>(value));
  SHOAL_TRYV(check_idempotency_key(key));
  return key;
}

// A key contains no newline, so different pairs yield different texts.
std::string scope_idempotency_key(std::string_view token_name, std::string_view key) {
  return fmt::format("{:.4}.{}", hex_digest_of(token_name),
                     hex_digest_of(fmt::format("{}\n{}", token_name, key)));
}

std::string quote_idempotency_key(std::string_view key) {
  std::string value = "\"";
  for (const char symbol : key) {
    if (needs_escape(symbol)) value += '\\';
    value += symbol;
  }
  return value + '"';
}

}  // namespace shoal::management
