#include "decimal.hpp"

#include <algorithm>
#include <utility>

#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_number.hpp"

namespace shoal::registry::codecs {
namespace {

// A non-negative integer whose digits, least significant first, have the given base.
template <std::uint64_t base>
struct BigNatural {
  // Sets the number to number * factor + carry. Requires: the result has at most `size_max` digits.
  template <std::uint64_t factor>
  void multiply_add(std::uint64_t carry) {
    for (std::size_t i = 0; i < size; ++i) {
      carry += digits[i] * factor;
      digits[i] = static_cast<std::uint32_t>(carry % base);
      carry /= base;
    }
    if (carry != 0) digits[size++] = static_cast<std::uint32_t>(carry);
  }

  static constexpr std::size_t size_max = decimal_digits_max / 9 + 3;
  std::uint32_t digits[size_max];
  std::size_t size = 0;
};

using BinaryNatural = BigNatural<std::uint64_t{1} << 32>;

bool has_sign_bit(char byte) { return (byte & 0x80) != 0; }

// `mask` is 0xFF to negate the number, and otherwise 0.
void write_twos_complement(const BinaryNatural& number, unsigned mask, std::string& bytes) {
  bytes.clear();
  unsigned carry = mask & 1;
  for (std::size_t i = 0; i <= number.size * 4; ++i, carry >>= 8) {
    carry += (i / 4 < number.size ? number.digits[i / 4] >> (i % 4 * 8) & 0xFF : 0) ^ mask;
    bytes += static_cast<char>(carry);
  }
  while (bytes.size() > 1 && bytes.back() == (has_sign_bit(bytes[bytes.size() - 2]) ? '\xFF' : '\0'))
    bytes.pop_back();
  std::reverse(bytes.begin(), bytes.end());
}

}  // namespace

bool format_decimal(std::string_view unscaled, std::int32_t scale, std::string& text) {
  const bool is_negative = !unscaled.empty() && has_sign_bit(unscaled.front());
  BigNatural<1'000'000'000> number;
  for (const char byte : unscaled) {
    number.multiply_add<256>(static_cast<unsigned char>(is_negative ? ~byte : byte));
    if (number.size + 1 == decltype(number)::size_max) return false;
  }
  if (is_negative) number.multiply_add<1>(1);
  text.clear();
  for (std::size_t i = 0; i < number.size; ++i) {
    text.resize(9 * i, '0');
    for (std::uint32_t rest = number.digits[i]; rest != 0; rest /= 10)
      text += static_cast<char>('0' + rest % 10);
  }
  if (std::cmp_greater(text.size(), decimal_digits_max)) return false;
  const bool has_exponent = scale < 0 || scale > decimal_digits_max;
  const std::size_t places = has_exponent ? 0 : static_cast<std::size_t>(scale);
  text.resize(std::max(text.size(), places + 1), '0');
  if (places > 0) text.insert(places, 1, '.');
  if (is_negative) text += '-';
  std::reverse(text.begin(), text.end());
  if (has_exponent) text.append("e").append(std::to_string(-std::int64_t{scale}));
  return true;
}

ParsedDecimal parse_decimal(std::string_view text, std::optional<std::int32_t> scale, std::string& unscaled) {
  const char* const end = text.data() + text.size();
  if (text.empty() || detail::JsonGrammar(end).number(text.data()) != end)
    return {.error = "expected a decimal number, such as \"12.50\""};
  const bool is_negative = text.front() == '-';
  const detail::DecimalParts parts(text.substr(is_negative ? 1 : 0));
  const std::int64_t own_scale = std::ssize(parts.fraction) - parts.exponent;
  if (!std::in_range<std::int32_t>(own_scale)) return {.error = "the decimal's exponent is out of range"};
  if (!scale) scale = static_cast<std::int32_t>(own_scale);

  std::string& digits = unscaled.assign(parts.whole).append(parts.fraction);
  digits.erase(0, digits.find_first_not_of('0'));
  const std::int64_t precision = digits.empty() ? 1 : std::ssize(digits) + *scale - own_scale;
  if (precision > decimal_digits_max) return {.error = "the decimal has more than 2,000 digits"};
  if (precision < 1 ||
      digits.find_first_not_of('0', static_cast<std::size_t>(precision)) != std::string::npos)
    return {.error = "the decimal has more decimal places than the schema's scale"};
  digits.resize(static_cast<std::size_t>(precision), '0');
  BinaryNatural number;
  for (const char digit : digits) number.multiply_add<10>(static_cast<std::uint64_t>(digit - '0'));
  write_twos_complement(number, is_negative ? 0xFF : 0, unscaled);
  return {.scale = *scale, .precision = static_cast<std::uint32_t>(precision)};
}

}  // namespace shoal::registry::codecs
