#pragma once
// Converts JSON numbers to integers and to correctly rounded doubles and floats, regardless of the locale.

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "shoal/detail/read_cursor.hpp"
#include "shoal/detail/words.hpp"

namespace shoal::detail {

// Any number of this many digits fits into 64 bits.
inline constexpr int safe_digits_max = 19;

// Appends the digits at `at` to `value`, which may wrap around, and returns the position after them.
[[gnu::always_inline]] inline const char* take_digits(const char* at, const char* end, std::uint64_t& value) {
  static constexpr std::uint32_t powers[] = {1,       10,        100,        1000,       10'000,
                                             100'000, 1'000'000, 10'000'000, 100'000'000};
  while (end - at >= 8) {
    const std::uint64_t word = load_word(at);
    const std::uint64_t mask = non_digits(word);
    const unsigned count = mask == 0 ? 8 : first_match(mask);
    if (count == 0) return at;
    // The shift pads the digits with leading zeros. Each step then merges neighbouring groups.
    std::uint64_t groups = (word ^ in_each_byte<'0'>) << (64 - 8 * count);
    groups = (groups * 10 + (groups >> 8)) & 0x00FF00FF00FF00FF;
    groups = (groups * 100 + (groups >> 16)) & 0x0000FFFF0000FFFF;
    groups = (groups * 10'000 + (groups >> 32)) & 0xFFFFFFFF;
    value = value * powers[count] + groups;
    at += count;
    if (count < 8) return at;
  }
  for (; at != end && *at >= '0' && *at <= '9'; ++at) value = value * 10 + static_cast<unsigned>(*at - '0');
  return at;
}

// The parts of a number that JsonGrammar has accepted: its magnitude is `whole.fraction` times 10^exponent.
struct DecimalParts {
  explicit DecimalParts(std::string_view text) {
    const char* const end = text.data() + text.size();
    const char* at = take_digits(text.data(), end, digits);
    whole = {text.data(), at};
    if (at != end && *at == '.') {
      fraction = {at + 1, take_digits(at + 1, end, digits)};
      at += 1 + fraction.size();
    }
    if (at == end) return;
    constexpr std::int64_t exponent_max = 1'000'000'000'000;  // more than any input has digits
    const char sign = *++at;
    for (at += sign == '-' || sign == '+' ? 1 : 0; at != end; ++at)
      exponent = std::min(exponent * 10 + (*at - '0'), exponent_max);
    if (sign == '-') exponent = -exponent;
  }

  // The power of ten by which the digits are multiplied if the decimal point is left out.
  std::int64_t scale() const { return exponent - static_cast<std::int64_t>(fraction.size()); }

  // The number as text for the C library. Without a decimal point, the locale does not matter.
  std::string without_point() const {
    return std::string(whole).append(fraction).append("e").append(std::to_string(scale()));
  }

  // Whether the exponent moves the decimal point past the last digit that is not zero.
  bool is_integer() const {
    if (const std::size_t last = fraction.find_last_not_of('0'); last != std::string_view::npos)
      return exponent > static_cast<std::int64_t>(last);
    const std::size_t last = whole.find_last_not_of('0');
    return last == std::string_view::npos || -exponent < static_cast<std::int64_t>(whole.size() - last);
  }

  std::string_view whole;
  std::string_view fraction;
  std::uint64_t digits = 0;  // of `whole` and `fraction`, modulo 2^64
  std::int64_t exponent = 0;
};

// `text` has no sign. Returns infinity if the number is too large.
inline double magnitude_of(std::string_view text) {
  static constexpr double powers[] = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8,  1e9,  1e10, 1e11,
                                      1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};
  const DecimalParts parts(text);
  const std::int64_t scale = parts.scale();
  // If the digits and the power of ten are exact doubles, one operation rounds correctly (Clinger, 1990).
  if (parts.whole.size() + parts.fraction.size() <= safe_digits_max && parts.digits <= 1ULL << 53 &&
      scale >= -22 && scale <= 22) {
    const auto digits = static_cast<double>(parts.digits);
    return scale < 0 ? digits / powers[-scale] : digits * powers[scale];
  }
#ifdef __cpp_lib_to_chars  // libc++ has no from_chars for double
  double value = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc{}) return value;
#endif
  return std::strtod(parts.without_point().c_str(), nullptr);
}

// Requires: JsonGrammar has accepted `text` as a number. An integer beyond 64 bits becomes a real.
inline Token token_of_number(std::string_view text) {
  const bool is_negative = text.front() == '-';
  if (is_negative) text.remove_prefix(1);
  const char* const end = text.data() + text.size();
  std::uint64_t whole = 0;
  if (find_byte<non_digits>(text.data(), end) == end &&
      std::from_chars(text.data(), end, whole).ec == std::errc{}) {
    if (!is_negative || whole == 0) return {.kind = Token::Kind::natural, .number = whole};
    if (whole <= 1ULL << 63) return {.kind = Token::Kind::negative, .number = 0 - whole};
  }
  const double magnitude = magnitude_of(text);
  return {.kind = Token::Kind::real, .real = is_negative ? -magnitude : magnitude, .text = text};
}

// Whether a token is a real that stands for exactly one integer, such as 1400.0. From 2^53 on, a double
// stands for several. A double may also have lost a fraction, so the text decides if there is one.
inline bool is_exact_integer(const Token& token) {
  if (token.kind != Token::Kind::real || std::fabs(token.real) >= 0x1p53 ||
      std::trunc(token.real) != token.real)
    return false;
  return token.text.empty() || token.text.ends_with(".0") || DecimalParts(token.text).is_integer();
}

// Returns the float that is nearest to a real, or infinity if the real is too large. Narrowing the double
// rounds a second time, which can only be wrong if the double lies halfway between two floats. Such a double
// ends in 28 zero bits, and the text then decides.
inline float float_of(const Token& token) {
  const auto narrowed = static_cast<float>(token.real);
  const bool may_be_halfway =
      std::countr_zero(std::bit_cast<std::uint64_t>(token.real)) >= 28 && double{narrowed} != token.real;
  if (!may_be_halfway || token.text.empty()) return narrowed;
  return std::copysign(std::strtof(DecimalParts(token.text).without_point().c_str(), nullptr), narrowed);
}

}  // namespace shoal::detail
