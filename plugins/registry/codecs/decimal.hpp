#pragma once
// Converts decimals to and from exact text. Avro and Confluent's Protobuf type both store a decimal as Java's
// BigDecimal does: its value is unscaled * 10^-scale, where `unscaled` is big-endian two's complement.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::registry::codecs {

// A conversion takes quadratic time. PostgreSQL's highest declared precision is 1,000.
inline constexpr std::int64_t decimal_digits_max = 2000;

// Replaces `text` with, for example, "-12.50". A negative or huge scale gives an exponent, as in "125e3".
// Returns false if there are too many digits.
bool format_decimal(std::string_view unscaled, std::int32_t scale, std::string& text);

struct ParsedDecimal {
  const char* error = nullptr;
  std::int32_t scale = 0;
  std::uint32_t precision = 0;  // the number of digits of the unscaled value
};

// Replaces `unscaled` with the shortest encoding. Without `scale`, the text determines it. It never rounds.
ParsedDecimal parse_decimal(std::string_view text, std::optional<std::int32_t> scale, std::string& unscaled);

}  // namespace shoal::registry::codecs
